using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>
/// Draws conclusions from the differences that scrubs have recorded. A <see cref="CopyDifference"/> says that one copy
/// lacked something that another copy, the holder, had.
/// </summary>
internal static class ScrubDifferences
{
    private const int WholeSamplePercent = 100;

    // A smaller lead, in percentage points, may be sampling noise.
    private const int ClearLead = 4;

    /// <summary>Returns all differences between current replicas whose disks are not lost.</summary>
    public static IEnumerable<CopyDifference> FindAll(IPlacementState state, Shard shard)
    {
        var differences = shard.Scrub?.Differences ?? [];
        return differences.Where(difference => IsPresent(difference.WorkerId) && IsPresent(difference.HolderId));

        bool IsPresent(ulong id) => shard.Replicas.Contains(id) && !state.GetReplica(shard, id).IsDiskLost;
    }

    /// <summary>
    /// Returns the differences that probably mean missing data. It leaves out those in which the holder has probably
    /// missed a delete, because the other copy is then right not to have the vector.
    /// </summary>
    public static IEnumerable<CopyDifference> FindUnexplainedByDelete(IPlacementState state, Shard shard) =>
        FindAll(state, shard)
            .Where(difference => !HasProbablyMissedDelete(state.GetReplica(shard, difference.HolderId)));

    /// <summary>
    /// Whether a copy that the driver distrusts (see <see cref="CopyReason"/>) has been compared with the other copies
    /// since the distrust arose, and lacked nothing. Always false for a marked copy.
    /// </summary>
    public static bool HasPassedScrubSinceDistrust(Replica replica)
    {
        var shard = replica.Shard;
        if (replica.IsMarked || shard.Scrub is null)
        {
            return false;
        }

        if (shard.FindReasonRecord(replica.WorkerId) is not { Revision: var distrustedSinceRevision })
        {
            return false;
        }

        var wasComparedSince = shard.Scrub.Covers(distrustedSinceRevision, [replica.WorkerId]);
        return wasComparedSince
            && FindUnexplainedByDelete(replica.State, shard).All(difference => difference.WorkerId != replica.WorkerId);
    }

    /// <summary>
    /// Whether a copy lacked something that an unmarked one holds, and that holder can serve in its place. Every route
    /// asks this, so it allocates nothing.
    /// </summary>
    public static bool HasBetterCopyThatCanServe(in Replica replica)
    {
        foreach (var difference in replica.Shard.Scrub?.Differences ?? [])
        {
            // A holder that is being removed has lost its mark together with its place among the replicas.
            if (difference.WorkerId != replica.WorkerId || !replica.Shard.Replicas.Contains(difference.HolderId))
            {
                continue;
            }

            var holder = replica.State.GetReplica(replica.Shard, difference.HolderId);
            if (CanServeInstead(holder))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether another copy is the fuller one, and can serve in a copy's place. It is fuller if it held a clearly
    /// larger share of this copy's sample than this copy held of its sample.
    /// </summary>
    public static bool IsOutdoneBy(in Replica replica, in Replica other)
    {
        var (shard, scrub) = (replica.Shard, replica.Shard.Scrub);
        if (scrub?.FindDifference(replica.WorkerId, other.WorkerId) is not { HeldPercent: { } ownShare } difference)
        {
            return false;
        }

        var otherShare = scrub.FindDifference(other.WorkerId, replica.WorkerId) is { } reverse
            ? reverse.HeldPercent
            : WholeSamplePercent;

        // After a new reason, the other copy may have missed any number of writes.
        var hasNewReason = shard.FindReasonRecord(other.WorkerId)?.Revision > difference.Revision;
        return otherShare >= ownShare + ClearLead
            && !hasNewReason
            && other is { KeepsUp: true, Worker.MayBeStoppedForMaintenance: false };
    }

    private static bool CanServeInstead(in Replica holder) =>
        holder is { IsOutvoted: false, KeepsUp: true, HasPoorIndex: false, Worker.MayBeStoppedForMaintenance: false };

    // Suppose that a marked copy on worker 1 has a vector that workers 2 and 3 lack. Every insert reaches a majority,
    // so 2 and 3 cannot both have missed it. Probably the vector was deleted, and worker 1 missed the delete.
    // A difference names at most one example, so this counts the replicas that lack anything that the holder has.
    private static bool HasProbablyMissedDelete(Replica holder)
    {
        if (!holder.IsMarked)
        {
            return false;
        }

        var shard = holder.Shard;
        var lackingCount = 0;
        foreach (var replica in holder.State.GetReplicas(shard))
        {
            // A replica that joined after the insert would lack the vector even without a delete.
            var lacksSomethingOfHolder = shard.Scrub!.Lacks(replica.WorkerId, holderId: holder.WorkerId);
            if (lacksSomethingOfHolder && !ShardContents.MayHaveJoinedLate(replica))
            {
                lackingCount++;
            }
        }

        return lackingCount > shard.Replicas.Length / 2;
    }
}
