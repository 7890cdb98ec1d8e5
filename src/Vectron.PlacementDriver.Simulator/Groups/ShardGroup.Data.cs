namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Tracks which vectors each replica holds. If a replica needs log entries that compaction has already removed, it gets
/// a snapshot instead. If that snapshot contains no vectors, the replica never gets the vectors from those entries. It
/// still reports the same log index as a complete replica, and may become leader.
/// </summary>
/// <remarks>A replica's <c>IsComplete</c> means only that it caught up once and still has its disk.</remarks>
internal sealed partial class ShardGroup
{
    // The group's writes, in order. A "position" is an offset in this list, and an "index" is a Raft index.
    private readonly List<VectorWrite> log = [];

    // For each vector key, the position in the log of its newest entry.
    private readonly Dictionary<ulong, int> latestPositionByKey = [];

    /// <summary>The number of writes so far.</summary>
    public int EntryCount => log.Count;

    /// <summary>Whether data is lost: no member has a copy, or some log entry is missing on every member.</summary>
    public bool HasLostData
    {
        get
        {
            if (memberIds.Any(IsCaughtUpWithoutGaps))
            {
                return false;
            }

            if (!memberIds.Any(workerId => replicas.GetValueOrDefault(workerId) is { IsComplete: true }))
            {
                return true;
            }

            // Start with the whole log, and keep only the parts that each member in turn is missing.
            List<LogGap> missingEverywhere = [new(0, log.Count)];
            foreach (var workerId in memberIds)
            {
                missingEverywhere = [.. missingEverywhere.SelectMany(gap => GetMissingEntries(workerId).Select(gap.Intersect)).Where(gap => !gap.IsEmpty)];
                if (missingEverywhere.Count == 0)
                {
                    return false;
                }
            }

            return missingEverywhere.Exists(gap => !gap.IsEmpty);
        }
    }

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong workerId)
    {
        var wasEachKeyWrittenOnce = latestPositionByKey.Count == log.Count;
        return wasEachKeyWrittenOnce
            ? Math.Max(0, log.Count - GetMissingEntries(workerId).Sum(gap => gap.Length))
            : GetEffectiveWrites([.. GetMissingEntries(workerId)]).Count();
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

        return latestPositionByKey.TryGetValue(key, out var position)
            && !GetMissingEntries(workerId).Any(gap => gap.Contains(position));
    }

    /// <summary>
    /// Writes a vector through one replica, which forwards the write to the leader and waits until the write is applied
    /// locally.
    /// </summary>
    public bool TryWrite(ulong workerId, ulong key, int batchSize) => CanServe(workerId) && TryWrite(new VectorWrite(key), batchSize);

    /// <summary>Sets whether the snapshots that a replica sends contain vectors.</summary>
    public void SetSendsVectors(ulong workerId, bool sendsVectors) => GetOrAddReplica(workerId).SendsVectors = sendsVectors;

    /// <summary>
    /// Makes the leader's state machine hang, or resumes it. A hung leader stays leader but does no work.
    /// </summary>
    public void SetHanging(ulong workerId, bool isHanging)
    {
        if (isHanging && Leader != workerId)
        {
            return;
        }

        if (replicas.GetValueOrDefault(workerId) is { } replica)
        {
            replica.HungAtIndex = isHanging ? LastIndex : null;
        }
    }

    /// <summary>Whether a replica's state machine hangs.</summary>
    public bool IsHanging(ulong workerId) => replicas.GetValueOrDefault(workerId) is { HungAtIndex: not null };

    /// <summary>The last index that a replica has applied; 0 while it catches up.</summary>
    public ulong GetAppliedIndex(ulong workerId) => replicas.GetValueOrDefault(workerId) is { IsComplete: true } replica ? replica.HungAtIndex ?? LastIndex : 0;

    // Whether a stopped replica has a complete copy that the group cannot recreate, because a new member would get a
    // snapshot without vectors. Such a replica should remain a member, because its worker may come back.
    private bool IsIrreplaceableCopy(ulong workerId) => CountWritesUpTo(SnapshotIndex) > 0
        && replicas.GetValueOrDefault(workerId) is { IsRunning: false, IsComplete: true, Gaps.IsEmpty: true }
        && !replicas[Leader].SendsVectors;

    /// <summary>The last index on a replica's disk; 0 for a new replica.</summary>
    public ulong GetIndexOnDisk(ulong workerId) => GetIndexAfter(GetAppliedCount(replicas.GetValueOrDefault(workerId)));

    private bool IsCaughtUpWithoutGaps(ulong workerId) =>
        replicas.GetValueOrDefault(workerId) is { IsComplete: true, IsInSync: true, Gaps.IsEmpty: true };

    /// <summary>Whether a replica can serve writes and linearizable reads.</summary>
    public bool CanServe(ulong workerId) => CanCommit && Members.ContainsKey(workerId) && IsLive(workerId) && !IsHanging(workerId);

    private void Append(VectorWrite entry, int batchSize = 1)
    {
        // The previous position is -1 for the first write of a key.
        log.Add(entry with { PreviousPosition = latestPositionByKey.GetValueOrDefault(entry.Key, -1) });
        latestPositionByKey[entry.Key] = log.Count - 1;
        AppendWriteEntry(batchSize);
    }

    // Catches a replica up with the leader. A restarted member continues where it stopped, and a new member starts
    // empty.
    private void CatchUp(GroupReplica replica)
    {
        var leader = replicas[Leader];
        if (replica == leader)
        {
            // This replica won the election because it has the most entries. So if it lacks any entries, no other
            // member can supply them.
            AddGapUpTo(replica, log.Count);
        }
        else if (replica.LogEnd < leader.LogStart || replica.LogEnd + CompactionOverhead < SnapshotIndex)
        {
            // The entries that the replica needs next were compacted, so the leader sends a snapshot.
            if (leader.SendsVectors)
            {
                replica.Gaps = leader.Gaps;
            }
            else
            {
                AddGapUpTo(replica, CountWritesUpTo(SnapshotIndex));
            }

            replica.LogStart = SnapshotIndex;
        }

        replica.IsInSync = true;
    }

    private static void AddGapUpTo(GroupReplica replica, int to)
    {
        if (replica.AppliedCount < to)
        {
            replica.Gaps = replica.Gaps.Add(new LogGap(replica.AppliedCount, to));
        }
    }

    // Returns the replica's permanent gaps, and the end of the log that the replica has not applied yet.
    private IEnumerable<LogGap> GetMissingEntries(ulong workerId)
    {
        var replica = replicas.GetValueOrDefault(workerId);
        return [.. replica?.Gaps ?? [], new LogGap(GetAppliedCount(replica), log.Count)];
    }

    private int GetAppliedCount(GroupReplica? replica) => replica switch
    {
        null => 0,
        { IsInSync: true } => log.Count,
        _ => replica.AppliedCount,
    };
}
