using System.Collections.Concurrent;
using System.Globalization;
using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>All log entries of one recorded cluster, in order.</summary>
/// <param name="Name">The scenario's name.</param>
/// <param name="Entries">The entries, each with its index.</param>
internal sealed record CommandHistory(string Name, IReadOnlyList<(long Index, RecordedEntry Entry)> Entries)
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<CommandHistory>> HistoriesByPath = new();

    /// <summary>Returns this history with an extra first entry that raises the feature level.</summary>
    public CommandHistory WithFeatureLevel(int level)
    {
        var proposal = $$$"""{"id":"{{{Guid.Empty}}}","command":{"type":"raiseFeatureLevel","level":{{{level}}}}}""";
        var json = Encoding.UTF8.GetBytes($$"""{"version":{{level}},"unixMs":0,"proposals":[{{proposal}}]}""");
        return this with
        {
            Entries = [(1, new RecordedEntry(json)), .. Entries.Select(each => (each.Index + 1, each.Entry))],
        };
    }

    /// <summary>
    /// Reads a file of histories. Each history starts with a "# name" line. Each line after that holds one log entry:
    /// its index, a space and its JSON. All tests share the result.
    /// </summary>
    public static IReadOnlyList<CommandHistory> ReadAll(string path) => HistoriesByPath.GetOrAdd(path, ReadFile);

    private static List<CommandHistory> ReadFile(string path)
    {
        var histories = new List<CommandHistory>();
        var entries = new List<(long, RecordedEntry)>();
        using var reader = new GzipLineReader(path);
        while (reader.TryReadLine(out var line))
        {
            if (line.StartsWith("# "u8))
            {
                entries = [];
                histories.Add(new CommandHistory(Encoding.UTF8.GetString(line[2..]), entries));
            }
            else
            {
                var spaceIndex = line.IndexOf((byte)' ');
                var index = long.Parse(line[..spaceIndex], CultureInfo.InvariantCulture);
                entries.Add((index, new RecordedEntry(line[(spaceIndex + 1)..].ToArray())));
            }
        }

        return histories;
    }
}
