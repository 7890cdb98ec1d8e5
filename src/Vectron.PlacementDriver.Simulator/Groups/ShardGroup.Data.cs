namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Tracks the group's writes, and which of them each replica holds.</summary>
/// <remarks>
/// A <em>position</em> counts only writes of vectors: it is an offset in <see cref="log"/>. A <em>gap</em> is a range
/// of positions that a replica lacks. An <em>index</em> counts Raft entries, including those of elections and
/// membership changes.
/// </remarks>
internal sealed partial class ShardGroup
{
    // The group's writes, in order.
    private readonly List<VectorWrite> log = [];

    // For each vector key, the position in the log of its newest write.
    private readonly Dictionary<ulong, int> latestPositionByKey = [];

    /// <summary>The number of writes so far.</summary>
    public int EntryCount => log.Count;

    /// <summary>Whether data is lost: no member has a copy, or some write is missing on every member.</summary>
    public bool HasLostData
    {
        get
        {
            if (memberIds.Any(HasEveryWrite))
            {
                return false;
            }

            var hasAnyCopy = memberIds.Any(HasCaughtUp);
            return !hasAnyCopy || IsAnyWriteMissingOnAllMembers();
        }
    }

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong workerId)
    {
        var wasEachKeyWrittenOnce = latestPositionByKey.Count == log.Count;
        if (wasEachKeyWrittenOnce)
        {
            // A shortcut: no write replaces another, so each missing write is one missing vector.
            var missingCount = GetMissingWriteRanges(workerId).Sum(gap => gap.Length);
            return Math.Max(0, log.Count - missingCount);
        }

        return GetEffectiveWrites(GetMissingWriteRanges(workerId)).Count();
    }

    /// <summary>Reads a vector from one replica, as a linearizable read does.</summary>
    /// <returns>
    /// Whether the replica has the vector; null if it cannot answer because it is not a member, hangs, or has no leader.
    /// </returns>
    public bool? TryRead(ulong workerId, ulong key)
    {
        if (!CanServe(workerId))
        {
            return null;
        }

        if (!latestPositionByKey.TryGetValue(key, out var position))
        {
            return false;
        }

        return !IsInAnyGap(GetMissingWriteRanges(workerId), position);
    }

    /// <summary>
    /// Writes a vector through one replica, which forwards the write to the leader and waits until the write is applied
    /// locally.
    /// </summary>
    public bool TryWriteThrough(ulong workerId, ulong key, int batchSize) =>
        CanServe(workerId) && TryWrite(new VectorWrite(key), batchSize);

    /// <summary>Sets whether the snapshots that a replica sends contain vectors.</summary>
    public void SetSendsVectors(ulong workerId, bool sendsVectors) =>
        GetOrAddReplica(workerId).SendsVectors = sendsVectors;

    /// <summary>
    /// Makes the leader's state machine hang, or resumes it. A hung leader stays leader but does no work.
    /// </summary>
    public void SetHanging(ulong workerId, bool isHanging)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
        {
            return;
        }

        if (!isHanging)
        {
            replica.HungAtIndex = null;
        }
        else if (workerId == Leader)
        {
            replica.HungAtIndex = LastWriteIndex;
        }
    }

    /// <summary>Whether a replica's state machine hangs.</summary>
    public bool IsHanging(ulong workerId) => replicas.GetValueOrDefault(workerId) is { HungAtIndex: not null };

    /// <summary>The last index that a replica has applied; 0 while it catches up.</summary>
    public ulong GetAppliedIndex(ulong workerId)
    {
        if (!HasCaughtUp(workerId))
        {
            return 0;
        }

        return replicas[workerId].HungAtIndex ?? LastWriteIndex;
    }

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong GetIndexOnDisk(ulong workerId)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
        {
            return 0;
        }

        return GetIndexAfter(GetAppliedCount(replica));
    }

    /// <summary>Whether a replica can serve writes and linearizable reads.</summary>
    public bool CanServe(ulong workerId) => CanCommit && IsLiveMember(workerId) && !IsHanging(workerId);

    // The replica has finished its first catch-up, follows the log now, and has skipped nothing.
    private bool HasEveryWrite(ulong workerId) =>
        replicas.GetValueOrDefault(workerId) is { HasCaughtUp: true, IsInSync: true, Gaps.IsEmpty: true };

    private bool IsAnyWriteMissingOnAllMembers()
    {
        // Start with the whole log, and keep only the parts that each member in turn is missing.
        List<LogGap> missingEverywhere = [new LogGap(From: 0, To: log.Count)];
        foreach (var workerId in memberIds)
        {
            missingEverywhere = FindOverlaps(missingEverywhere, GetMissingWriteRanges(workerId));
            if (missingEverywhere.Count == 0)
            {
                return false;
            }
        }

        return true;
    }

    private static List<LogGap> FindOverlaps(List<LogGap> gaps, LogGap[] otherGaps)
    {
        var overlaps = new List<LogGap>();
        foreach (var gap in gaps)
        {
            foreach (var otherGap in otherGaps)
            {
                var overlap = gap.Intersect(otherGap);
                if (!overlap.IsEmpty)
                {
                    overlaps.Add(overlap);
                }
            }
        }

        return overlaps;
    }

    private void Append(VectorWrite entry, int batchSize = 1)
    {
        log.Add(entry with { PreviousPosition = GetLatestPosition(entry.Key) });
        latestPositionByKey[entry.Key] = log.Count - 1;
        AppendWriteEntry(batchSize);
    }

    // Returns the replica's permanent gaps, and the end of the log that the replica has not applied yet.
    private LogGap[] GetMissingWriteRanges(ulong workerId)
    {
        if (!replicas.TryGetValue(workerId, out var replica))
        {
            return [new LogGap(From: 0, To: log.Count)];
        }

        var notYetApplied = new LogGap(From: GetAppliedCount(replica), To: log.Count);
        return [.. replica.Gaps, notYetApplied];
    }

    private int GetAppliedCount(GroupReplica replica) => replica.IsInSync ? log.Count : replica.AppliedCount;

    private int GetLatestPosition(ulong key) => latestPositionByKey.GetValueOrDefault(key, VectorWrite.NoPosition);
}
