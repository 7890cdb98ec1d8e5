namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Computes each replica's store from the log entries that the replica applied. A replica that missed an update keeps
/// the old vector, and a replica that missed a deletion keeps the deleted vector.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>Whether a vector was ever deleted.</summary>
    public bool HasDeletion => log.Any(entry => entry.IsDeletion);

    /// <summary>The vectors in a replica's store.</summary>
    public StoredVector[] GetStoredVectors(ulong workerId) => GetVectorsExcluding(GetMissingWriteRanges(workerId));

    /// <summary>
    /// Returns the vectors that a copy would hold if it had missed all log entries before the given position.
    /// </summary>
    public StoredVector[] GetVectorsWrittenSince(int position) => GetVectorsExcluding([new LogGap(0, position)]);

    /// <summary>Finds a vector in a replica's store; null if it is not there.</summary>
    public StoredVector? FindVector(ulong workerId, ulong key) =>
        FindLatestAppliedWrite(key, GetMissingWriteRanges(workerId))?.Vector;

    /// <summary>
    /// Whether some running member has vectors that this worker lacks. That member would give better search results.
    /// </summary>
    public bool HasWorseCopy(ulong workerId)
    {
        if (IsLiveWithoutGaps(workerId))
        {
            return false;
        }

        var lacksWrites = GetMissingWriteRanges(workerId).Any(gap => !gap.IsEmpty);
        return lacksWrites && memberIds.Any(IsLiveWithoutGaps);
    }

    /// <summary>
    /// Whether a worker is an initial member that is still catching up, because it started late or with an empty disk.
    /// </summary>
    public bool IsLateInitialMember(ulong workerId) =>
        InitialMembers.ContainsKey(workerId) && replicas.GetValueOrDefault(workerId) is { HasCaughtUp: false };

    /// <summary>
    /// Replaces a stopped replica's store with a copy of a stopped donor's store. The store becomes empty if the donor
    /// has no replica of this shard.
    /// </summary>
    public void CopyStoreFromDonor(ulong workerId, ulong donorId)
    {
        var replica = GetOrAddReplica(workerId);
        var donor = replicas.GetValueOrDefault(donorId) ?? new GroupReplica();
        replica.Gaps = donor.Gaps;
        if (donor.AppliedCount < replica.AppliedCount)
        {
            // Say the donor has applied 5 writes and the replica 8. The replica loses the last 3 for good, because its
            // Raft state still marks them as applied.
            replica.Gaps = replica.Gaps.Add(new LogGap(donor.AppliedCount, replica.AppliedCount));
        }
        else if (donor.AppliedCount > replica.AppliedCount)
        {
            // The donor's store acts as a snapshot, so the replica continues from there with an empty Raft log.
            replica.AppliedCount = donor.AppliedCount;
            replica.LogStart = donor.LogEnd;
            replica.LogEnd = donor.LogEnd;
        }
    }

    /// <summary>Removes a vector from one replica's store without the group noticing.</summary>
    public void LoseVector(ulong workerId, ulong key)
    {
        var missing = GetMissingWriteRanges(workerId);

        // Turn every write of the key into a gap, newest first. Otherwise the replica would hold an older value.
        var position = GetLatestPosition(key);
        while (position != VectorWrite.NoPosition)
        {
            if (!IsInAnyGap(missing, position))
            {
                var replica = replicas[workerId];
                replica.Gaps = replica.Gaps.Add(new LogGap(From: position, To: position + 1));
            }

            position = log[position].PreviousPosition;
        }
    }

    private static bool IsInAnyGap(LogGap[] gaps, int position) => Array.Exists(gaps, gap => gap.Contains(position));

    private StoredVector[] GetVectorsExcluding(LogGap[] missing)
    {
        var vectors = new List<StoredVector>();
        foreach (var write in GetEffectiveWrites(missing))
        {
            // The writes of a scenario have a key, but no vector.
            if (write.Vector is not null)
            {
                vectors.Add(write.Vector);
            }
        }

        return [.. vectors];
    }

    // Returns each key's newest write outside the missing entries, unless that write deletes the vector.
    private IEnumerable<VectorWrite> GetEffectiveWrites(LogGap[] missing)
    {
        foreach (var key in latestPositionByKey.Keys)
        {
            if (FindLatestAppliedWrite(key, missing) is { IsDeletion: false } write)
            {
                yield return write;
            }
        }
    }

    private VectorWrite? FindLatestAppliedWrite(ulong key, LogGap[] missing)
    {
        var position = GetLatestPosition(key);
        while (position != VectorWrite.NoPosition)
        {
            if (!IsInAnyGap(missing, position))
            {
                return log[position];
            }

            position = log[position].PreviousPosition;
        }

        return null;
    }
}
