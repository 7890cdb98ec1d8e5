using System.IO.Compression;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Records the effect of each log entry in a file, and compares later replays with that recording. For each history,
/// the file has one line per entry, followed by a line with the hash of the final state.
/// </summary>
internal static class RecordedEffects
{
    private const string HashPrefix = "= ";

    // Serializing the state takes far longer than applying an entry, so the state is sampled only every few entries.
    private const int EntriesBetweenSamples = 10;

    /// <summary>Whether the state is recorded after this many entries of the history.</summary>
    public static bool IsSampled(CommandHistory history, int appliedCount) =>
        appliedCount % EntriesBetweenSamples == 0 || appliedCount == history.Entries.Count;

    public static void Write(string path, IEnumerable<CommandHistory> histories)
    {
        using var writer = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.SmallestSize)) { NewLine = "\n" };
        foreach (var history in histories)
        {
            var replay = new HistoryReplay();
            for (var i = 1; i <= history.Entries.Count; i++)
            {
                var outcomes = replay.Apply(history.Entries[i - 1].Index, history.Entries[i - 1].Entry);
                var isSampled = IsSampled(history, i);
                writer.WriteLine(new EntryEffect(outcomes, isSampled ? LineChange.Between(replay.LastSample, replay.TakeSample()) : null).ToJson());
            }

            writer.WriteLine(HashPrefix + replay.Hash);
        }
    }

    /// <summary>
    /// Replays the histories and finds, in each history, the first entry whose effect differs from the recording.
    /// </summary>
    /// <param name="path">The recording.</param>
    /// <param name="histories">The histories to replay.</param>
    /// <param name="skipped">The histories that come before them in the recording.</param>
    /// <returns>A description of the difference for each history that differs.</returns>
    public static IEnumerable<string> Compare(string path, IEnumerable<CommandHistory> histories, IEnumerable<CommandHistory> skipped)
    {
        var skippedCount = skipped.Sum(history => history.Entries.Count + 1);
        using var recordedLines = GzipLineReader.ReadLines(path, skippedCount).GetEnumerator();
        foreach (var history in histories)
        {
            var replay = new HistoryReplay();
            string? difference = null;
            foreach (var (index, entry) in history.Entries)
            {
                _ = recordedLines.MoveNext();
                difference ??= Compare(replay, index, entry, recordedLines.Current);
            }

            _ = recordedLines.MoveNext();
            if (difference is null && recordedLines.Current != HashPrefix + replay.Hash)
            {
                difference = $"the final state matches the recording, but it is hashed differently: the hash is now {replay.Hash}, and the recorded hash is {recordedLines.Current[HashPrefix.Length..]}";
            }

            if (difference is not null)
            {
                yield return $"{history.Name}: {difference}";
            }
        }
    }

    private static string? Compare(HistoryReplay replay, long index, RecordedEntry entry, string recordedLine)
    {
        string outcomes;
        try
        {
            outcomes = replay.Apply(index, entry);
        }
        catch (UnreadableStateException exception)
        {
            return $"entry {index} cannot be read: {exception.Message}\n  {entry}";
        }

        // Most lines hold only outcomes, and need no parsing if those match.
        if (recordedLine == new EntryEffect(outcomes, Change: null).ToJson())
        {
            return null;
        }

        var expected = EntryEffect.Parse(recordedLine);
        if (outcomes != expected.Outcomes)
        {
            return $"entry {index} has different outcomes\n  expected: {expected.Outcomes}\n  actual:   {outcomes}\n  entry:    {entry}";
        }

        if (expected.Change is null)
        {
            return null;
        }

        var expectedLines = expected.Change.Apply(replay.LastSample);
        return replay.TakeSample().AsSpan().SequenceEqual(expectedLines)
            ? null
            : $"entry {index}, or one of the {EntriesBetweenSamples - 1} before it, produces a different state\n{StateLines.DescribeDifferences(expectedLines, replay.LastSample)}  entry: {entry}";
    }
}
