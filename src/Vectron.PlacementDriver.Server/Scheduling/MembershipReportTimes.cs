namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Tracks when each shard's leader last reported the shard's members. Uses only four bytes per shard, because there may
/// be a million shards. Thread-safe.
/// </summary>
internal sealed class MembershipReportTimes
{
    private const int PageSize = 1024;

    private readonly Lock sync = new();

    // Each page covers PageSize consecutive shard ids. A value is the time of a report, in seconds since startUnixMs.
    private readonly Dictionary<ulong, int[]> pages = [];

    private readonly HashSet<ulong> reporters = [];
    private long startUnixMs;

    /// <summary>Clears all reports and sets the start time to now.</summary>
    public void Restart(long nowUnixMs)
    {
        lock (sync)
        {
            pages.Clear();
            reporters.Clear();
            startUnixMs = nowUnixMs;
        }
    }

    /// <summary>Records that a worker has reported a shard's members.</summary>
    public void Record(ulong workerId, ulong shardId, long nowUnixMs)
    {
        lock (sync)
        {
            reporters.Add(workerId);
            var (pageNumber, slot) = Math.DivRem(shardId, PageSize);
            if (!pages.TryGetValue(pageNumber, out var page))
            {
                page = new int[PageSize];
                pages[pageNumber] = page;
            }

            var secondsSinceStart = (nowUnixMs - startUnixMs) / TimeSpan.MillisecondsPerSecond;
            page[slot] = (int)Math.Clamp(secondsSinceStart, 0, int.MaxValue);
        }
    }

    /// <summary>Frees the pages whose shards are all gone. Ids are never reused, so pages would pile up.</summary>
    public void ForgetDeletedShards(Func<ulong, bool> shardExists)
    {
        ulong[] pageNumbers;
        lock (sync)
        {
            pageNumbers = [.. pages.Keys];
        }

        // The search runs outside the lock, so that heartbeats do not wait for it.
        foreach (var pageNumber in pageNumbers)
        {
            var shardIds = Enumerable.Range(0, PageSize).Select(slot => (pageNumber * PageSize) + (ulong)slot);
            if (shardIds.Any(shardExists))
            {
                continue;
            }

            lock (sync)
            {
                pages.Remove(pageNumber);
            }
        }
    }

    /// <summary>Whether a worker has reported the members of any shard.</summary>
    public bool HasReported(ulong workerId)
    {
        lock (sync)
        {
            return reporters.Contains(workerId);
        }
    }

    /// <summary>Returns the time of a shard's last membership report, or the start time if there was none.</summary>
    public long GetLastReportUnixMs(ulong shardId)
    {
        lock (sync)
        {
            var (pageNumber, slot) = Math.DivRem(shardId, PageSize);
            if (!pages.TryGetValue(pageNumber, out var page))
            {
                return startUnixMs;
            }

            var secondsSinceStart = page[slot];
            return startUnixMs + (secondsSinceStart * TimeSpan.MillisecondsPerSecond);
        }
    }
}
