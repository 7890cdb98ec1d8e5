using System.Globalization;
using System.IO.Compression;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Log entries of one cluster, from its first on.</summary>
/// <param name="Name">What happens in it.</param>
/// <param name="Entries">Their indexes and their bytes as text.</param>
internal sealed record CommandHistory(string Name, IReadOnlyList<(long Index, string Json)> Entries)
{
    /// <summary>The same in a cluster whose first entry raises the feature level.</summary>
    public CommandHistory At(int level) => this with
    {
        Entries =
        [
            (1, $$$"""{"version":{{{level}}},"unixMs":0,"proposals":[{"id":"{{{Guid.Empty}}}","command":{"type":"raiseFeatureLevel","level":{{{level}}}}}]}"""),
            .. Entries.Select(entry => (entry.Index + 1, entry.Json)),
        ],
    };

    /// <summary>Reads a file of histories: a line "# name" for each, then one line "index entry" for each of its entries.</summary>
    public static IReadOnlyList<CommandHistory> ReadAll(string path)
    {
        var histories = new List<CommandHistory>();
        var entries = new List<(long, string)>();
        foreach (var line in ReadLines(path))
        {
            if (line.StartsWith("# ", StringComparison.Ordinal))
            {
                entries = [];
                histories.Add(new CommandHistory(line[2..], entries));
            }
            else
            {
                var space = line.IndexOf(' ', StringComparison.Ordinal);
                entries.Add((long.Parse(line.AsSpan(0, space), CultureInfo.InvariantCulture), line[(space + 1)..]));
            }
        }

        return histories;
    }

    public static IEnumerable<string> ReadLines(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }
}
