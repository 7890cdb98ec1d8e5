using System.IO.Compression;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Records and compares the effects of histories: one line per entry, and the final state hash of each history.
/// </summary>
internal static class RecordedEffects
{
    private const string HashPrefix = "= ";

    // Serializing the state takes far longer than applying an entry, so only sample it.
    private const int EntriesBetweenSamples = 10;

    public static void Write(string path, IEnumerable<CommandHistory> histories)
    {
        using var writer = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.SmallestSize)) { NewLine = "\n" };
        foreach (var history in histories)
        {
            var replay = new HistoryReplay();
            for (var i = 1; i <= history.Entries.Count; i++)
            {
                var outcomes = replay.Apply(history.Entries[i - 1].Index, history.Entries[i - 1].Json);
                var isSampled = i % EntriesBetweenSamples == 0 || i == history.Entries.Count;
                writer.WriteLine(new EntryEffect(outcomes, isSampled ? LineChange.Between(replay.Seen, replay.Look()) : null).Write());
            }

            writer.WriteLine(HashPrefix + replay.Hash);
        }
    }

    /// <summary>
    /// Replays the histories and finds, in each history, the first entry whose effect differs from the recording.
    /// </summary>
    /// <returns>A description of the difference for each history that differs.</returns>
    public static IEnumerable<string> Compare(string path, IEnumerable<CommandHistory> histories)
    {
        using var recorded = CommandHistory.ReadLines(path).GetEnumerator();
        foreach (var history in histories)
        {
            var replay = new HistoryReplay();
            string? difference = null;
            foreach (var (index, entry) in history.Entries)
            {
                _ = recorded.MoveNext();
                difference ??= Compare(replay, index, entry, EntryEffect.Read(recorded.Current));
            }

            _ = recorded.MoveNext();
            if (difference is null && recorded.Current != HashPrefix + replay.Hash)
            {
                difference = $"the last state is the same, but its hash is {replay.Hash}, not {recorded.Current[HashPrefix.Length..]}";
            }

            if (difference is not null)
            {
                yield return $"{history.Name}: {difference}";
            }
        }
    }

    private static string? Compare(HistoryReplay replay, long index, string entry, EntryEffect expected)
    {
        string outcomes;
        try
        {
            outcomes = replay.Apply(index, entry);
        }
        catch (UnreadableStateException unreadable)
        {
            return $"entry {index} cannot be read: {unreadable.Message}\n  {entry}";
        }

        if (outcomes != expected.Outcomes)
        {
            return $"entry {index} has different outcomes\n  released: {expected.Outcomes}\n  this:     {outcomes}\n  entry:    {entry}";
        }

        if (expected.Change is null)
        {
            return null;
        }

        var lines = expected.Change.Apply(replay.Seen);
        return replay.Look().AsSpan().SequenceEqual(lines)
            ? null
            : $"entry {index}, or one of the {EntriesBetweenSamples - 1} before it, produces a different state\n{StateLines.Compare(lines, replay.Seen)}  entry: {entry}";
    }
}
