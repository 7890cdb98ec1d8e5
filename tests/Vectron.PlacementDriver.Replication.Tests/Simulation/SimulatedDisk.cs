namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A node's persistent state, which survives the death of its process.</summary>
internal sealed class SimulatedDisk(EventLoop loop)
{
    private readonly TimeSpan maxFlushTime = loop.Between(0.5, 30);
    private int truncations;

    public long Term { get; set; }

    public ulong VotedFor { get; set; }

    /// <summary>Entry n is at position n - 1. Entries after <see cref="Flushed"/> are only in memory.</summary>
    public List<SimulatedEntry> Log { get; } = [];

    /// <summary>The last entry that is on disk.</summary>
    public int Flushed { get; set; }

    /// <summary>The commit index that is stored on disk.</summary>
    public int Commit { get; set; }

    /// <summary>No flush completes before this time.</summary>
    public long StalledUntil { get; set; }

    /// <summary>Writes entries from index <paramref name="first"/> on, replacing any existing ones.</summary>
    public void Write(int first, IEnumerable<SimulatedEntry> entries)
    {
        truncations += first <= Log.Count ? 1 : 0;
        Log.RemoveRange(first - 1, Log.Count - first + 1);
        Log.AddRange(entries);
        Flushed = Math.Min(Flushed, first - 1);
    }

    /// <summary>Completes when the current log is on disk. Never completes if the process dies first.</summary>
    public Task FlushAsync(SimulatedProcess process, int commit)
    {
        var (lastIndex, version) = (Log.Count, truncations);
        var flushDone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stall = TimeSpan.FromTicks(Math.Max(0, StalledUntil - loop.Now));
        _ = loop.Schedule(stall + loop.Between(0.05, maxFlushTime.TotalMilliseconds), process, "flushed", lastIndex, () =>
        {
            if (version == truncations)
            {
                Flushed = Math.Max(Flushed, Math.Min(lastIndex, Log.Count));
                Commit = Math.Max(Commit, Math.Min(commit, Flushed));
            }

            flushDone.SetResult();
        });
        return flushDone.Task;
    }

    /// <summary>Discards the unflushed entries, as a crash does.</summary>
    public void Lose()
    {
        Log.RemoveRange(Flushed, Log.Count - Flushed);
        StalledUntil = 0;
    }
}
