using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Finds out whether a shard is waiting for a scrub that compares all its copies. Such a scrub is needed to prove that
/// a distrusted copy holds all vectors, and before a surplus replica (one beyond the replication factor) is removed.
/// </summary>
public static class ScrubNeeds
{
    // Every scrub begins at or after this revision, so any scrub will do.
    private const long FirstRevision = 1;

    /// <summary>Says whether the removal of a shard's surplus replicas still needs a scrub.</summary>
    public static SurplusCheck GetSurplusCheck(IPlacementState state, Shard shard)
    {
        if (shard.Surplus is { AcceptsLoss: true })
        {
            return SurplusCheck.Waived;
        }

        if (!SurplusRule.NeedsScrub(state, shard))
        {
            return SurplusCheck.None;
        }

        var needsNewScrub = !SurplusRule.WasCompared(state, shard) || HasComparisonExpired(state, shard);
        return needsNewScrub ? SurplusCheck.Due : SurplusCheck.Done;
    }

    // A comparison expires as writes and time pass. The next removal then reports that it awaits a scrub.
    private static bool HasComparisonExpired(IPlacementState state, Shard shard) =>
        ExplainWaitingRemoval(state, shard) is { Code: MessageCode.RemovalAwaitsScrub };

    /// <summary>
    /// Explains why removing the next surplus replica might lose vectors. Null if that replica may go, if the shard has
    /// no surplus replica, or if another kind of move is in progress.
    /// </summary>
    public static CodedMessage? ExplainWaitingRemoval(IPlacementState state, Shard shard)
    {
        var hasSurplus = shard.Replicas.Length > shard.ReplicationFactor;
        var hasOtherMove = shard.Move is { Kind: not MoveKind.Trim };
        if (!hasSurplus || hasOtherMove)
        {
            return null;
        }

        var nextToGo = state.GetReplicas(shard).MaxBy(CopyRemovalRank.Of);
        var mayGo = CopyRule.MayReplace(state, shard, MoveKind.Trim, nextToGo.WorkerId, target: null);
        return mayGo ? null : CopyRule.ExplainWhyKept(state, shard, nextToGo.WorkerId);
    }

    /// <summary>
    /// Returns the revision at or after which a scrub must begin to meet the shard's needs. Null if neither a
    /// distrusted copy nor a removal is waiting for a scrub.
    /// </summary>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        var forRemoval = FindRevisionForRemoval(state, shard);
        var forCopies = FindRevisionForDistrustedCopies(state, shard);

        // One scrub must serve both needs, so the later revision wins.
        return forRemoval.HasValue && forCopies.HasValue
            ? Math.Max(forRemoval.Value, forCopies.Value)
            : forRemoval ?? forCopies;
    }

    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard)
    {
        var isRemovalUnderWay = shard.Move is { Phase: MovePhase.Removing };
        if (GetSurplusCheck(state, shard) != SurplusCheck.Due || isRemovalUnderWay)
        {
            return null;
        }

        // Each removal calls for a newer scrub.
        if (HasComparedReplicaLeft(state, shard))
        {
            return shard.Scrub!.ComparedRevision + 1;
        }

        // Surplus.Revision is when an event, such as a restart, last made earlier scrubs worthless. An expired
        // comparison does not raise the result, or a shard with a paused removal would jump the queue again and again.
        return shard.Surplus is { } surplus ? Math.Max(FirstRevision, surplus.Revision) : FirstRevision;
    }

    private static bool HasComparedReplicaLeft(IPlacementState state, Shard shard) =>
        SurplusRule.WasCompared(state, shard) && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);

    // Each record holds a reason against one copy, and the revision at which that reason arose.
    private static long? FindRevisionForDistrustedCopies(IPlacementState state, Shard shard)
    {
        long? latestRevision = null;
        foreach (var record in shard.CopyRecords ?? [])
        {
            if (CanScrubProve(state, shard, record.WorkerId) && !IsCoveredByLastComparison(shard, record))
            {
                latestRevision = Math.Max(latestRevision ?? FirstRevision, record.Revision);
            }
        }

        return latestRevision;
    }

    private static bool CanScrubProve(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Replicas.Contains(workerId))
        {
            return false;
        }

        var replica = state.GetReplica(shard, workerId);
        return replica is { IsCatchingUp: false, IsDiskLost: false } && CopyProof.CanScrubProve(replica);
    }

    private static bool IsCoveredByLastComparison(Shard shard, CopyRecord record) =>
        shard.Scrub is { } scrub && scrub.Covers(record.Revision, [record.WorkerId]);
}
