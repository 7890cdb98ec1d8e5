namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Computes each replica's store from the log entries that the replica applied. A replica that missed an update keeps
/// the old vector, and a replica that missed a deletion keeps the deleted vector.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>The vectors in a replica's store.</summary>
    public StoredVector[] StoreOf(ulong id) => VectorsWithout([.. MissingOn(id)]);

    /// <summary>The vectors in a copy that is missing all log entries before the given position.</summary>
    public StoredVector[] StoreFrom(int position) => VectorsWithout([new LogGap(0, position)]);

    /// <summary>Finds a vector in a replica's store; null if it is not there.</summary>
    public StoredVector? Find(ulong id, ulong key) => Newest(key, [.. MissingOn(id)])?.Vector;

    /// <summary>
    /// Whether a worker lacks vectors that a running member has, so that the member would give better search results.
    /// </summary>
    public bool HasWorseCopy(ulong id) => log.Count > 0 && !IsWhole(id) && memberIds.Any(IsWhole);

    /// <summary>
    /// Whether a worker is an initial member that is still catching up, because it started late or with an empty disk.
    /// </summary>
    public bool IsLateInitialMember(ulong id) => Initial.ContainsKey(id) && replicas.GetValueOrDefault(id) is { Complete: false };

    /// <summary>
    /// Replaces a stopped replica's store with a copy of a stopped donor's store. The store becomes empty if the donor
    /// has no replica of this shard.
    /// </summary>
    public void Refill(ulong id, ulong donorId)
    {
        var (replica, donor) = (ReplicaOf(id), replicas.GetValueOrDefault(donorId) ?? new GroupReplica());
        replica.Gaps = donor.Gaps;
        if (donor.Applied < replica.Applied)
        {
            // The replica's Raft state marks these entries as applied, so the group will not send them again.
            replica.Gaps = replica.Gaps.Add(new LogGap(donor.Applied, replica.Applied));
        }
        else if (donor.Applied > replica.Applied)
        {
            (replica.Applied, replica.LogStart) = (donor.Applied, donor.Applied);
        }
    }

    /// <summary>Removes a vector from one replica's store without the group noticing.</summary>
    public void LoseVector(ulong id, ulong key)
    {
        LogGap[] missing = [.. MissingOn(id)];
        for (var position = positions.GetValueOrDefault(key, -1); position >= 0; position = log[position].Previous)
        {
            if (!IsIn(missing, position))
            {
                replicas[id].Gaps = replicas[id].Gaps.Add(new LogGap(position, position + 1));
            }
        }
    }

    private static bool IsIn(LogGap[] gaps, int position) => Array.Exists(gaps, gap => gap.Contains(position));

    private StoredVector[] VectorsWithout(LogGap[] missing) => [.. Held(missing).Select(entry => entry.Vector).OfType<StoredVector>()];

    private IEnumerable<VectorWrite> Held(LogGap[] missing) =>
        positions.Keys.Select(key => Newest(key, missing)).OfType<VectorWrite>().Where(entry => !entry.Deletes);

    private VectorWrite? Newest(ulong key, LogGap[] missing)
    {
        var position = positions.GetValueOrDefault(key, -1);
        while (position >= 0 && IsIn(missing, position))
        {
            position = log[position].Previous;
        }

        return position < 0 ? null : log[position];
    }
}
