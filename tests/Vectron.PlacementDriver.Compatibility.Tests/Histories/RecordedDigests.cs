using System.Security.Cryptography;
using System.Text;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>
/// Records one digest per history, in the order of the histories. It covers the same outcomes and states as
/// <see cref="RecordedEffects"/> and is far smaller, but cannot tell which entry differs.
/// </summary>
internal static class RecordedDigests
{
    private const int DigestBytes = 8;

    public static void Write(string path, IEnumerable<CommandHistory> histories) =>
        File.WriteAllText(path, string.Concat(histories.Select(history => ComputeDigest(history) + "\n")));

    /// <summary>Replays the histories, and returns one line for each that differs from the recording.</summary>
    public static IEnumerable<string> Compare(string path, CommandHistory[] histories)
    {
        var digests = File.ReadAllLines(path);
        Assert.Equal(histories.Length, digests.Length);
        return histories
            .Where((history, i) => ComputeDigest(history) != digests[i])
            .Select(history => $"{history.Name}: an outcome or a state differs");
    }

    private static string ComputeDigest(CommandHistory history)
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var replay = new HistoryReplay();
        foreach (var (position, (index, entry)) in history.Entries.Index())
        {
            Append(replay.Apply(index, entry));
            if (RecordedEffects.IsSampled(history, position + 1))
            {
                Array.ForEach(replay.TakeSample(), Append);
            }
        }

        Append(replay.Hash);
        return Convert.ToHexStringLower(digest.GetCurrentHash().AsSpan(0, DigestBytes));

        void Append(string line) => digest.AppendData(Encoding.UTF8.GetBytes(line + "\n"));
    }
}
