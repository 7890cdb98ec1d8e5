namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>
/// Computes each replica's store from the writes that the replica applied. A replica that missed an update keeps
/// the old vector, and a replica that missed a deletion keeps the deleted vector.
/// </summary>
internal sealed partial class ShardGroup
{
    /// <summary>Whether <see cref="LoseWrites"/> has ever damaged a copy.</summary>
    public bool WasDamaged { get; private set; }

    /// <summary>The vectors in a replica's store.</summary>
    public StoredVector[] GetStoredVectors(ulong nodeId) =>
        GetVectorsExcluding(GetGapsAndUnappliedWrites(nodeId));

    /// <summary>
    /// Returns the vectors that a copy would hold if it had missed all writes before the given position.
    /// </summary>
    public StoredVector[] GetVectorsWrittenSince(int position) => GetVectorsExcluding([new WriteRange(0, position)]);

    /// <summary>Finds a vector in a replica's store; null if it is not there.</summary>
    public StoredVector? FindVector(ulong nodeId, ulong key) =>
        FindValue(key, GetGapsAndUnappliedWrites(nodeId)) is { } position ? writes[position].Vector : null;

    /// <summary>
    /// Whether some running member has vectors that this worker lacks. That member would give better search results.
    /// </summary>
    public bool HasWorseCopy(ulong nodeId)
    {
        // A complete replica is live and has no gaps, so no other member has more.
        if (IsComplete(nodeId))
        {
            return false;
        }

        var lacksWrites = GetGapsAndUnappliedWrites(nodeId).Any(gap => !gap.IsEmpty);
        return lacksWrites && memberIds.Any(IsComplete);
    }

    /// <summary>
    /// Whether a worker is an initial member that still waits for its first copy. It started after the first write, or
    /// with an empty disk.
    /// </summary>
    public bool IsInitialMemberWithoutCopy(ulong nodeId) =>
        InitialMembers.ContainsKey(nodeId) && replicas.GetValueOrDefault(nodeId) is { HasFirstCopy: false };

    /// <summary>Removes a vector from one replica's store without the group noticing.</summary>
    public void LoseVector(ulong nodeId, ulong key)
    {
        var missing = GetGapsAndUnappliedWrites(nodeId);

        // Turn every write of the key into a gap, newest first. Otherwise the replica would hold an older value.
        var position = GetLatestPosition(key);
        while (position != VectorWrite.NoPosition)
        {
            if (!IsInAnyRange(missing, position))
            {
                var replica = replicas[nodeId];
                replica.Gaps = replica.Gaps.Add(new WriteRange(From: position, To: position + 1));
            }

            position = writes[position].PreviousPosition;
        }
    }

    /// <summary>Takes the last writes that a member has applied out of its store. Its index stays as it is.</summary>
    public void LoseWrites(ulong nodeId, int count)
    {
        if (!Members.ContainsKey(nodeId) || !replicas.TryGetValue(nodeId, out var replica))
        {
            return;
        }

        var end = CountAppliedWrites(replica);
        var start = Math.Max(0, end - count);
        if (start == end)
        {
            return;
        }

        // Gaps must not overlap, because CountVectors adds up their lengths.
        var earlierGaps = replica.Gaps.Select(gap => gap.Intersect(new WriteRange(From: 0, To: start)));
        replica.Gaps = [.. earlierGaps.Where(gap => !gap.IsEmpty), new WriteRange(start, end)];
        ForgetHarmlessGaps(replica);
        WasDamaged = true;
    }

    private static bool IsInAnyRange(WriteRange[] ranges, int position) =>
        Array.Exists(ranges, range => range.Contains(position));

    private StoredVector[] GetVectorsExcluding(WriteRange[] missing)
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

    // Returns each key's newest write outside the missing ranges, unless that write deletes the vector.
    private IEnumerable<VectorWrite> GetEffectiveWrites(WriteRange[] missing) =>
        GetValuesExcluding(missing).Values.Select(position => writes[position]);
}
