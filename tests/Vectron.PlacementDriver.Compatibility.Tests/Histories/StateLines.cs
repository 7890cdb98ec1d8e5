using System.Text;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Splits a state into its snapshot lines, and compares two such states.</summary>
internal static class StateLines
{
    private const int MaxLinesShown = 12;

    // The number of characters shown on either side of the first difference between two lines.
    private const int ContextChars = 100;

    /// <summary>Returns the snapshot's lines, except for the trailer line with the line count and the hash.</summary>
    public static string[] Of(PlacementSnapshot state)
    {
        using var bytes = new MemoryStream();

        // Each call allocates a buffer of 128 KiB. The file runtimeconfig.template.json keeps it off the large object
        // heap, where it would cause a full collection every few samples.
        SnapshotCodec.Write(state, bytes);
        var lines = Encoding.UTF8.GetString(bytes.GetBuffer(), 0, (int)bytes.Length).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return lines[..^1];
    }

    /// <summary>
    /// Describes the lines that differ. Lines for the same object are shown together, trimmed to the difference.
    /// </summary>
    public static string DescribeDifferences(string[] expected, string[] actual)
    {
        var missing = new Queue<string>(expected.Except(actual));
        var extra = actual.Except(expected).ToList();
        var text = new StringBuilder();
        for (var i = 0; i < MaxLinesShown && missing.TryDequeue(out var line); i++)
        {
            var closestMatch = extra.MaxBy(candidate => GetCommonPrefixLength(line, candidate));
            var differenceIndex = closestMatch is null ? 0 : GetCommonPrefixLength(line, closestMatch);
            text.Append("  expected: ").AppendLine(GetExcerpt(line, differenceIndex));
            if (closestMatch is not null && differenceIndex > GetRecordTypePrefix(line).Length)
            {
                _ = extra.Remove(closestMatch);
                text.Append("  actual:   ").AppendLine(GetExcerpt(closestMatch, differenceIndex));
            }
        }

        foreach (var line in extra.Take(MaxLinesShown))
        {
            text.Append("  extra:    ").AppendLine(GetExcerpt(line, 0));
        }

        return text.Length > 0 ? text.ToString() : "  the lines are the same, but in a different order\n";
    }

    private static string GetRecordTypePrefix(string line) => line[..(line.IndexOf(':', StringComparison.Ordinal) + 1)];

    private static int GetCommonPrefixLength(string first, string second) => first.AsSpan().CommonPrefixLength(second);

    private static string GetExcerpt(string line, int position)
    {
        var start = Math.Max(0, position - ContextChars);
        var end = Math.Min(line.Length, position + ContextChars);
        return $"{(start > 0 ? GetRecordTypePrefix(line) + "…" : "")}{line[start..end]}{(end < line.Length ? "…" : "")}";
    }
}
