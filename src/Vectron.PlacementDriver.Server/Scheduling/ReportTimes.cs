namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// When the leader of each shard last reported its members. Uses four bytes per shard, because there may be a million
/// shards. Thread-safe.
/// </summary>
internal sealed class ReportTimes
{
    private const int PageSize = 1024;

    private readonly Lock sync = new();
    private readonly Dictionary<ulong, int[]> pages = [];
    private readonly HashSet<ulong> reporters = [];
    private long startUnixMs;

    /// <summary>Clears all reports and starts counting from now.</summary>
    public void Restart(long nowUnixMs)
    {
        lock (sync)
        {
            pages.Clear();
            reporters.Clear();
            startUnixMs = nowUnixMs;
        }
    }

    /// <summary>Records a report.</summary>
    public void Record(ulong workerId, ulong shardId, long nowUnixMs)
    {
        lock (sync)
        {
            reporters.Add(workerId);
            if (!pages.TryGetValue(shardId / PageSize, out var page))
            {
                pages[shardId / PageSize] = page = new int[PageSize];
            }

            page[shardId % PageSize] = (int)Math.Clamp((nowUnixMs - startUnixMs) / 1000, 0, int.MaxValue);
        }
    }

    /// <summary>Whether a worker has reported the members of any shard.</summary>
    public bool IsReporter(ulong workerId)
    {
        lock (sync)
        {
            return reporters.Contains(workerId);
        }
    }

    /// <summary>When a shard's members were last reported; the start time if there was no report.</summary>
    public long Find(ulong shardId)
    {
        lock (sync)
        {
            return startUnixMs + (pages.TryGetValue(shardId / PageSize, out var page) ? page[shardId % PageSize] * 1000L : 0);
        }
    }
}
