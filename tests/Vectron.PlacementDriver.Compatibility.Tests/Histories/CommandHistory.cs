using System.Globalization;
using System.IO.Compression;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>All log entries of one recorded cluster, in order.</summary>
/// <param name="Name">The scenario's name.</param>
/// <param name="Entries">The index and JSON of each entry.</param>
internal sealed record CommandHistory(string Name, IReadOnlyList<(long Index, string Json)> Entries)
{
    /// <summary>Returns this history with an extra first entry that raises the feature level.</summary>
    public CommandHistory WithFeatureLevel(int level) => this with
    {
        Entries =
        [
            (1, $$$"""{"version":{{{level}}},"unixMs":0,"proposals":[{"id":"{{{Guid.Empty}}}","command":{"type":"raiseFeatureLevel","level":{{{level}}}}}]}"""),
            .. Entries.Select(entry => (entry.Index + 1, entry.Json)),
        ],
    };

    /// <summary>
    /// Reads a file of histories. Each history starts with a "# name" line. Each line after that holds one log entry:
    /// its index, a space and its JSON.
    /// </summary>
    public static IReadOnlyList<CommandHistory> ReadAll(string path)
    {
        var histories = new List<CommandHistory>();
        var entries = new List<(long, string)>();
        foreach (var line in ReadGzipLines(path))
        {
            if (line.StartsWith("# ", StringComparison.Ordinal))
            {
                entries = [];
                histories.Add(new CommandHistory(line[2..], entries));
            }
            else
            {
                var spaceIndex = line.IndexOf(' ', StringComparison.Ordinal);
                entries.Add((long.Parse(line.AsSpan(0, spaceIndex), CultureInfo.InvariantCulture), line[(spaceIndex + 1)..]));
            }
        }

        return histories;
    }

    public static IEnumerable<string> ReadGzipLines(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }
}
