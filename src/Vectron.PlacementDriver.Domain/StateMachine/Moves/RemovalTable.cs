using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Decides whether a replica can be removed without losing vectors. Repairs, drains, balancing, trims, manual moves and
/// rollbacks all ask this table. A <em>proven</em> replica is known to hold all vectors. <see cref="RemovalVerdict"/>
/// describes each row, and DESIGN.md gives the reasons.
/// </summary>
internal static class RemovalTable
{
    /// <summary>Finds the first row that applies.</summary>
    /// <remarks>
    /// A proven replacement holds all vectors by the time of the removal. An assured replacement is added only after
    /// the removal, but is certain to get all vectors.
    /// </remarks>
    public static RemovalVerdict Decide(in Replica replica, Replacement replacement) => replica switch
    {
        { IsDiskLost: true } => RemovalVerdict.DiskLost,
        _ when IsUnprovenRollBack(replica) => RemovalVerdict.RolledBack,
        _ when SurplusRule.IsLossAccepted(replica) => RemovalVerdict.LossAccepted,
        _ when replica.Shard.FindMarkedReplica() != 0 && !IsExpendableMarkedCopy(replica) => RemovalVerdict.KeptForMark,
        _ when replica.State.Settings.TrustsReplicas => RemovalVerdict.Trusted,
        _ when replacement != Replacement.Proven && SurplusRule.FindObstacle(replica) is not null => RemovalVerdict.KeptForScrub,
        { IsNewcomer: true } when HasProvenOthers(replica, 1) => RemovalVerdict.NeverProven,
        _ when HasProvenOthers(replica, replica.Shard.ReplicationFactor) => RemovalVerdict.EnoughProven,
        _ when replacement == Replacement.Proven => RemovalVerdict.Replaced,
        _ when replacement == Replacement.Assured && HasProvenOthers(replica, 1) => RemovalVerdict.Replaceable,
        _ => RemovalVerdict.KeptAsUnproven,
    };

    /// <summary>Whether the replica may be removed.</summary>
    public static bool AllowsRemoval(this RemovalVerdict verdict) => verdict is not (RemovalVerdict.KeptForMark or RemovalVerdict.KeptForScrub or RemovalVerdict.KeptAsUnproven);

    /// <summary>
    /// Counts the other replicas that are proven and live. A replica that is not live may be missing writes.
    /// </summary>
    public static int CountProvenOthers(in Replica replica) =>
        replica.State.GetReplicas(replica.Shard).Count(other => other is { IsProven: true, IsLive: true }, exceptId: replica.WorkerId);

    private static bool HasProvenOthers(in Replica replica, int count)
    {
        // Checking otherCount first is only a shortcut. Health reports call this method for every shard, and most
        // shards have fewer other replicas than the requested count.
        var replicaIds = replica.Shard.Replicas;
        var otherCount = replicaIds.Length - replicaIds.AsSpan().Count(replica.WorkerId);
        return otherCount >= count && CountProvenOthers(replica) >= count;
    }

    // Whether a rollback is removing this replica, and the replica is not proven. A replica that is merely in doubt may
    // go only if another copy is complete, because it could otherwise be the shard's only complete copy.
    private static bool IsUnprovenRollBack(in Replica replica)
    {
        if (replica.Shard.Move is not { IsRollBack: true } move || move.SourceId != replica.WorkerId)
        {
            return false;
        }

        if (replica.State.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return Level4CopyRule.MayRollBack(replica);
        }

        if (replica.Reason > CopyReason.Doubt)
        {
            return true;
        }

        return replica.Reason == CopyReason.Doubt
            && replica.State.GetReplicas(replica.Shard).Any(other => !other.HasEvidence, exceptId: replica.WorkerId);
    }

    // A copy is marked if a scrub found it faulty. Such a copy is not needed while another replica is proven and live.
    private static bool IsExpendableMarkedCopy(in Replica replica) => replica.IsMarked && HasProvenOthers(replica, 1);
}
