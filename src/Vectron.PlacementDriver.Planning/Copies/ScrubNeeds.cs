using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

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

        var requiresComparison = state.CopyRules.RequiresComparison(state, shard);
        if (!requiresComparison)
        {
            return SurplusCheck.None;
        }

        if (!SurplusRule.WasCompared(state, shard))
        {
            return SurplusCheck.Due;
        }

        // A comparison expires as writes and time pass.
        var awaitsNewerScrub = ExplainWaitingRemoval(state, shard)
            is { Code: MessageCode.RemovalAwaitsScrub or MessageCode.RemovalAwaitsDeadWorker };
        return awaitsNewerScrub ? SurplusCheck.Due : SurplusCheck.Done;
    }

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
        var mayGo = state.CopyRules.MayReplace(state, shard, MoveKind.Trim, nextToGo.WorkerId, target: null);
        return mayGo ? null : state.CopyRules.ExplainWhyKept(state, shard, nextToGo.WorkerId);
    }

    /// <summary>
    /// Returns the revision at which the shard's latest need for a scrub arose. A scrub that began earlier cannot meet
    /// that need. Null if no distrusted copy, removal or repair is waiting for a scrub.
    /// </summary>
    /// <remarks>
    /// <see cref="ScrubTiming"/> lets a shard go first if its need is newer than its last visit. So the expiry of a
    /// comparison does not count as a new need, or a shard whose removal is paused would go first again and again.
    /// </remarks>
    public static long? FindWantedRevision(IPlacementState state, Shard shard)
    {
        // One scrub must serve all needs, so the latest revision wins.
        var forRemovals = GetLater(FindRevisionForRemoval(state, shard), FindRevisionForRepair(state, shard));
        var forFindings = GetLater(FindRevisionForCounts(shard), FindRevisionForDistrustedCopies(state, shard));
        return GetLater(forRemovals, forFindings);
    }

    private static long? FindRevisionForCounts(Shard shard) =>
        shard.CountDifference is { Revision: var revision } && (shard.Scrub?.ComparedRevision ?? 0) < revision
            ? revision
            : null;

    private static long? GetLater(long? one, long? other) => one is null || other > one ? other : one;

    // A repair that has yet to start may lack a worker for days, so only a running one goes ahead of other shards.
    private static long? FindRevisionForRepair(IPlacementState state, Shard shard)
    {
        if (!RepairOutlook.AwaitsScrub(state, shard))
        {
            return null;
        }

        var goesFirst = RepairMoves.OnlyRemoves(shard.Move)
            && RemainingCopies.FindNeedForScrub(state, shard) is not null;
        return goesFirst ? (shard.Scrub?.ComparedRevision ?? 0) + 1 : FirstRevision;
    }

    private static long? FindRevisionForRemoval(IPlacementState state, Shard shard)
    {
        var isRemovalUnderWay = shard.Move is { Phase: MovePhase.Removing };
        if (GetSurplusCheck(state, shard) != SurplusCheck.Due || isRemovalUnderWay)
        {
            return null;
        }

        return WasReplicaRemovedSinceComparison(state, shard)
            ? shard.Scrub!.ComparedRevision + 1
            : GetRevisionOfLastInvalidation(shard);
    }

    private static bool WasReplicaRemovedSinceComparison(IPlacementState state, Shard shard) =>
        SurplusRule.WasCompared(state, shard) && !shard.Scrub!.ComparedIds.All(shard.Replicas.Contains);

    // An event such as a restart invalidates all earlier scrubs.
    private static long GetRevisionOfLastInvalidation(Shard shard) =>
        shard.Surplus is { } surplus ? Math.Max(FirstRevision, surplus.Revision) : FirstRevision;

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
