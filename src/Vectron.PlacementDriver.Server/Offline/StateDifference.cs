using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>Finds the objects that differ between two states.</summary>
internal static class StateDifference
{
    // The last line of a serialized state is its checksum, which is of no use in a diff.
    private const string ChecksumLinePrefix = "{\"end\"";

    /// <summary>
    /// Serializes both states and returns the lines that differ: first the old lines, prefixed with "- ", then the new
    /// lines, prefixed with "+ ".
    /// </summary>
    public static IEnumerable<string> Between(PlacementSnapshot before, PlacementSnapshot after)
    {
        var oldLines = SerializeToLines(before);
        var newLines = SerializeToLines(after);
        var newLineSet = newLines.ToHashSet(StringComparer.Ordinal);
        foreach (var line in oldLines.Where(line => !newLineSet.Contains(line)))
        {
            yield return $"- {line}";
        }

        var oldLineSet = oldLines.ToHashSet(StringComparer.Ordinal);
        foreach (var line in newLines.Where(line => !oldLineSet.Contains(line)))
        {
            yield return $"+ {line}";
        }
    }

    private static List<string> SerializeToLines(PlacementSnapshot state)
    {
        using var stream = new MemoryStream();
        SnapshotCodec.Write(state, stream);
        stream.Position = 0;
        using var reader = new StreamReader(stream);
        var lines = new List<string>();
        while (reader.ReadLine() is { } line)
        {
            if (!line.StartsWith(ChecksumLinePrefix, StringComparison.Ordinal))
            {
                lines.Add(line);
            }
        }

        return lines;
    }
}
