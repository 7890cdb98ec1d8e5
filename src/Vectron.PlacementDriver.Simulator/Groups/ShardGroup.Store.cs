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
    public StoredVector[] GetStoredVectors(ulong workerId) => GetVectorsExcluding([.. GetMissingEntries(workerId)]);

    /// <summary>
    /// Returns the vectors that a copy would hold if it had missed all log entries before the given position.
    /// </summary>
    public StoredVector[] GetVectorsWrittenSince(int position) => GetVectorsExcluding([new LogGap(0, position)]);

    /// <summary>Finds a vector in a replica's store; null if it is not there.</summary>
    public StoredVector? FindVector(ulong workerId, ulong key) => FindLatestAppliedWrite(key, [.. GetMissingEntries(workerId)])?.Vector;

    /// <summary>
    /// Whether some running member has vectors that this worker lacks. That member would give better search results.
    /// </summary>
    public bool HasWorseCopy(ulong workerId) =>
        !IsLiveWithoutGaps(workerId) && GetMissingEntries(workerId).Any(gap => !gap.IsEmpty) && memberIds.Any(IsLiveWithoutGaps);

    /// <summary>
    /// Whether a worker is an initial member that is still catching up, because it started late or with an empty disk.
    /// </summary>
    public bool IsLateInitialMember(ulong workerId) => InitialMembers.ContainsKey(workerId) && replicas.GetValueOrDefault(workerId) is { IsComplete: false };

    /// <summary>
    /// Replaces a stopped replica's store with a copy of a stopped donor's store. The store becomes empty if the donor
    /// has no replica of this shard.
    /// </summary>
    public void CopyStoreFromDonor(ulong workerId, ulong donorId)
    {
        var (replica, donor) = (GetOrAddReplica(workerId), replicas.GetValueOrDefault(donorId) ?? new GroupReplica());
        replica.Gaps = donor.Gaps;
        if (donor.AppliedCount < replica.AppliedCount)
        {
            // The replica's Raft state marks these entries as applied, so the group will not send them again.
            replica.Gaps = replica.Gaps.Add(new LogGap(donor.AppliedCount, replica.AppliedCount));
        }
        else if (donor.AppliedCount > replica.AppliedCount)
        {
            // The donor's store acts as a snapshot: the replica's log is empty, and starts where the donor's log ends.
            (replica.AppliedCount, replica.LogStart, replica.LogEnd) = (donor.AppliedCount, donor.LogEnd, donor.LogEnd);
        }
    }

    /// <summary>Removes a vector from one replica's store without the group noticing.</summary>
    public void LoseVector(ulong workerId, ulong key)
    {
        LogGap[] missing = [.. GetMissingEntries(workerId)];

        // Turn every write of the key into a gap, newest first. Otherwise the replica would hold an older value.
        for (var position = latestPositionByKey.GetValueOrDefault(key, -1); position >= 0; position = log[position].PreviousPosition)
        {
            if (!IsInAnyGap(missing, position))
            {
                replicas[workerId].Gaps = replicas[workerId].Gaps.Add(new LogGap(position, position + 1));
            }
        }
    }

    private static bool IsInAnyGap(LogGap[] gaps, int position) => Array.Exists(gaps, gap => gap.Contains(position));

    private StoredVector[] GetVectorsExcluding(LogGap[] missing) => [.. GetEffectiveWrites(missing).Select(entry => entry.Vector).OfType<StoredVector>()];

    // Returns each key's newest write outside the missing entries, unless that write deletes the vector.
    private IEnumerable<VectorWrite> GetEffectiveWrites(LogGap[] missing) =>
        latestPositionByKey.Keys.Select(key => FindLatestAppliedWrite(key, missing)).OfType<VectorWrite>().Where(entry => !entry.IsDeletion);

    // Follows the key's writes from newest to oldest. Position -1 means that no write is left.
    private VectorWrite? FindLatestAppliedWrite(ulong key, LogGap[] missing)
    {
        var position = latestPositionByKey.GetValueOrDefault(key, -1);
        while (position >= 0 && IsInAnyGap(missing, position))
        {
            position = log[position].PreviousPosition;
        }

        return position < 0 ? null : log[position];
    }
}
