namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A node's persistent state, which survives the death of its process.</summary>
internal sealed class SimulatedDisk(EventLoop loop)
{
    private readonly TimeSpan maxFlushTime = loop.NextDuration(0.5, 30);
    private int truncationCount;

    public long Term { get; set; }

    public ulong VotedFor { get; set; }

    /// <summary>Entry n is at position n - 1. Entries after <see cref="FlushedIndex"/> are only in memory.</summary>
    public List<SimulatedEntry> Log { get; } = [];

    /// <summary>The index of the last entry that is on disk.</summary>
    public int FlushedIndex { get; set; }

    /// <summary>The commit index that is stored on disk.</summary>
    public int CommitIndex { get; set; }

    /// <summary>No flush completes before this time.</summary>
    public long StalledUntilTicks { get; set; }

    /// <summary>Writes entries starting at <paramref name="firstIndex"/>, replacing any existing ones.</summary>
    public void Write(int firstIndex, IEnumerable<SimulatedEntry> entries)
    {
        truncationCount += firstIndex <= Log.Count ? 1 : 0;
        Log.RemoveRange(firstIndex - 1, Log.Count - firstIndex + 1);
        Log.AddRange(entries);
        FlushedIndex = Math.Min(FlushedIndex, firstIndex - 1);
    }

    /// <summary>Completes when the current log is on disk. Never completes if the process dies first.</summary>
    public Task FlushAsync(SimulatedProcess process, int commitIndex)
    {
        var (lastIndex, truncationCountAtStart) = (Log.Count, truncationCount);
        var flushDone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var stall = TimeSpan.FromTicks(Math.Max(0, StalledUntilTicks - loop.NowTicks));
        _ = loop.Schedule(stall + loop.NextDuration(0.05, maxFlushTime.TotalMilliseconds), process, "flushed", lastIndex, () =>
        {
            if (truncationCountAtStart == truncationCount)
            {
                FlushedIndex = Math.Max(FlushedIndex, Math.Min(lastIndex, Log.Count));
                CommitIndex = Math.Max(CommitIndex, Math.Min(commitIndex, FlushedIndex));
            }

            flushDone.SetResult();
        });
        return flushDone.Task;
    }

    /// <summary>Discards the unflushed entries, as a crash does.</summary>
    public void DiscardUnflushedEntries()
    {
        Log.RemoveRange(FlushedIndex, Log.Count - FlushedIndex);
        StalledUntilTicks = 0;
    }
}
