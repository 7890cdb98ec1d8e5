namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Tracks the group's writes, and which of them each replica holds.</summary>
/// <remarks>
/// A <em>position</em> is an offset in <see cref="writes"/>. A replica has an empty disk until it gets its <em>first
/// copy</em> of the group's data. A <em>gap</em> is a range of writes that the replica will never get.
/// </remarks>
internal sealed partial class ShardGroup
{
    // The group's writes, in order.
    private readonly List<VectorWrite> writes = [];

    // For each vector key, the position of its newest write.
    private readonly Dictionary<ulong, int> latestPositionByKey = [];

    // The number of vectors in a copy that lacks nothing.
    private int vectorCount;

    /// <summary>The number of writes so far.</summary>
    public int WriteCount => writes.Count;

    /// <summary>Whether a vector was ever written.</summary>
    public bool HasHadVectors { get; private set; }

    /// <summary>Whether a vector was ever deleted.</summary>
    public bool HasDeletion { get; private set; }

    /// <summary>Whether data is lost: no member has a copy, or none has some key's latest value.</summary>
    public bool HasLostData
    {
        get
        {
            if (memberIds.Any(HasEveryWrite))
            {
                return false;
            }

            var hasAnyCopy = memberIds.Any(HasFirstCopy);
            return !hasAnyCopy || IsAnyKeyWrongOnAllMembers();
        }
    }

    /// <summary>The number of vectors that a replica holds.</summary>
    public int CountVectors(ulong nodeId)
    {
        var missing = GetGapsAndUnappliedWrites(nodeId);
        if (replicas.TryGetValue(nodeId, out var replica) && GetBacklog(replica) is > 0 and var backlog)
        {
            var applied = new WriteRange(From: 0, To: writes.Count - backlog);
            missing = [.. missing.Select(range => range.Intersect(applied)), new(applied.To, writes.Count)];
        }

        // A shortcut: unless a write replaces another, each missing write is one missing vector.
        var missingCount = missing.Sum(range => range.Length);
        var wasEachKeyInsertedOnce = vectorCount == writes.Count;
        return missingCount == 0 || wasEachKeyInsertedOnce
            ? Math.Max(0, vectorCount - missingCount)
            : GetEffectiveWrites(missing).Count();
    }

    /// <summary>Whether a replica lacks writes for good, or has no copy at all.</summary>
    public bool HasMissedWrites(ulong nodeId) =>
        replicas.GetValueOrDefault(nodeId) is not { HasFirstCopy: true, Gaps.IsEmpty: true };

    /// <summary>Whether a key was written to this group, and a replica has its latest value or deletion.</summary>
    public bool HasLatestWrite(ulong nodeId, ulong key) =>
        latestPositionByKey.ContainsKey(key) && HasLatestValue(key, GetGapsAndUnappliedWrites(nodeId));

    /// <summary>
    /// Writes or deletes a vector. Fails if there is no leader, if no majority can confirm the write, or if the group
    /// is sealed. Up to <paramref name="batchSize"/> consecutive writes share a Raft entry.
    /// </summary>
    public bool TryWrite(VectorWrite write, int batchSize = 1)
    {
        if (!CanCommit || IsSealed || clock < writesHeldUntil)
        {
            return false;
        }

        DirectWriteCount++;
        AppendWrite(write, batchSize);
        return true;
    }

    /// <summary>
    /// Writes a vector through one replica, which forwards the write to the leader and waits until the write is applied
    /// locally.
    /// </summary>
    public bool TryWriteThrough(ulong nodeId, VectorWrite write, int batchSize) =>
        CanServe(nodeId) && TryWrite(write, batchSize);

    /// <summary>Sets whether the snapshots that a replica sends contain vectors.</summary>
    public void SetSendsVectors(ulong nodeId, bool sendsVectors) =>
        GetOrAddReplica(nodeId).SendsVectors = sendsVectors;

    /// <summary>Whether a replica can serve writes and linearizable reads.</summary>
    public bool CanServe(ulong nodeId) => CanCommit && IsLiveMember(nodeId) && !IsHanging(nodeId);

    private bool HasEveryWrite(ulong nodeId) =>
        replicas.GetValueOrDefault(nodeId) is { HasFirstCopy: true, FollowsLog: true, Gaps.IsEmpty: true };

    private bool IsAnyKeyWrongOnAllMembers()
    {
        // Start with all writes, and keep only the parts that each member in turn is missing.
        List<WriteRange> missingEverywhere = [new WriteRange(From: 0, To: writes.Count)];
        foreach (var nodeId in memberIds)
        {
            missingEverywhere = FindOverlaps(missingEverywhere, GetGapsAndUnappliedWrites(nodeId));
            if (missingEverywhere.Count == 0)
            {
                return false;
            }
        }

        // A later write may have replaced the missing ones.
        return GetKeysIn(missingEverywhere).Any(key => !memberIds.Any(nodeId => HasLatestWrite(nodeId, key)));
    }

    private static List<WriteRange> FindOverlaps(List<WriteRange> ranges, WriteRange[] otherRanges)
    {
        var overlaps = new List<WriteRange>();
        foreach (var range in ranges)
        {
            foreach (var otherRange in otherRanges)
            {
                var overlap = range.Intersect(otherRange);
                if (!overlap.IsEmpty)
                {
                    overlaps.Add(overlap);
                }
            }
        }

        return overlaps;
    }

    private void AppendWrite(VectorWrite write, int batchSize = 1)
    {
        var previousPosition = GetLatestPosition(write.Key);
        writes.Add(write with { PreviousPosition = previousPosition });
        latestPositionByKey[write.Key] = writes.Count - 1;
        var existed = previousPosition != VectorWrite.NoPosition && !writes[previousPosition].IsDeletion;
        vectorCount += (write.IsDeletion ? 0 : 1) - (existed ? 1 : 0);
        HasHadVectors |= !write.IsDeletion;
        HasDeletion |= write.IsDeletion;
        AssignRaftIndexToLastWrite(batchSize);
        SendLastWriteToFollowers();
        if (previousPosition != VectorWrite.NoPosition)
        {
            foreach (var replica in replicas.Values.Where(replica => replica.FollowsLog))
            {
                ForgetHarmlessGaps(replica);
            }
        }
    }

    // A gap is permanent. The newest writes, which the replica has not applied yet, may still arrive.
    private WriteRange[] GetGapsAndUnappliedWrites(ulong nodeId)
    {
        if (!replicas.TryGetValue(nodeId, out var replica))
        {
            return [new WriteRange(From: 0, To: writes.Count)];
        }

        var notYetApplied = new WriteRange(From: CountAppliedWrites(replica), To: writes.Count);
        return [.. replica.Gaps, notYetApplied];
    }

    private int CountAppliedWrites(GroupReplica replica) =>
        replica.FollowsLog ? writes.Count : replica.AppliedWritesAtStop;

    private int GetLatestPosition(ulong key) => latestPositionByKey.GetValueOrDefault(key, VectorWrite.NoPosition);
}
