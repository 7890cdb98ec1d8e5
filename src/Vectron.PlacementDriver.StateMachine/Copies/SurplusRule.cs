using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Decides when a shard may remove its surplus replicas, which are those beyond the replication factor. A fresh scrub
/// of all copies must show that the remaining replicas hold everything that the leaving replicas hold. The scrub is
/// needed because a copy can lose vectors without any heartbeat showing it.
/// </summary>
/// <remarks><see cref="Shard.Surplus"/> says which scrubs count, and whether the scrub is waived.</remarks>
internal static class SurplusRule
{
    // How long a scrub of a busy shard stays fresh. This is enough for one removal, which needs a plan, a heartbeat
    // from each member, and another heartbeat from the leader.
    private const long ScrubLifetimeMs = 20_000;

    /// <summary>
    /// Explains why a surplus replica may not leave: there is no fresh scrub, or a scrub found that vectors would be
    /// lost. Returns null if neither applies, or if the shard needs no scrub.
    /// </summary>
    public static CodedMessage? FindObstacle(in Replica leaving)
    {
        var state = leaving.State;
        var shard = leaving.Shard;
        if (!state.CopyRules.RequiresComparison(state, shard))
        {
            return null;
        }

        // Report a possible loss even if the scrub is no longer fresh. That says more than a request for a new scrub.
        if (WasCompared(state, shard) && FindLoss(state, shard, leaving.WorkerId) is { } loss)
        {
            return loss;
        }

        if (HasFreshScrub(state, shard))
        {
            return null;
        }

        if (FindAwaitedWorkerId(state, shard) is { } workerId)
        {
            return MessageCode.RemovalAwaitsDeadWorker.With(shard.Id, shard.Collection, workerId);
        }

        return FindWorkerIdToConfirm(state, shard) is { } confirmedId
            ? MessageCode.RemovalAwaitsConfirmation.With(shard.Id, shard.Collection, confirmedId)
            : MessageCode.RemovalAwaitsScrub.With(shard.Id, shard.Collection);
    }

    /// <summary>A worker whose copy a scrub must read, but that is silent or down; null for none.</summary>
    public static ulong? FindAwaitedWorkerId(IPlacementState state, Shard shard)
    {
        if (state.FeatureLevel < Level12.ScrubbedSurplus)
        {
            return null;
        }

        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica is { IsDiskLost: false, Worker.Healthy: false })
            {
                return replica.WorkerId;
            }
        }

        return null;
    }

    /// <summary>A worker to confirm, if the removal waits for the word that the shard is empty; else null.</summary>
    public static ulong? FindWorkerIdToConfirm(IPlacementState state, Shard shard) =>
        shard.Scrub is { WasEmpty: true, Emptiness.IsConfirmed: false }
            ? shard.Replicas.MinBy(id => (!state.IsLive(shard, id), id))
            : null;

    /// <summary>Whether a shard has surplus replicas that may be removed only after a scrub.</summary>
    public static bool RequiresComparison(IPlacementState state, Shard shard)
    {
        if (!HasSurplus(shard))
        {
            return false;
        }

        var isWaived = shard.Surplus is { AcceptsLoss: true } || !CopyProof.IsRequired(state);
        if (isWaived)
        {
            return false;
        }

        // A worker may have gained full snapshots after the damage, so they do not excuse a lower factor. But a move
        // needs no scrub, and neither does the removal of what it has left.
        var trustsFullSnapshots = (shard.IsSurplusFromMove == true && !HasDisputedCopy(state, shard))
            || state.FeatureLevel < Level12.ScrubbedSurplus;
        if (trustsFullSnapshots && CopyProof.HaveAllFullSnapshots(state, shard))
        {
            return false;
        }

        return !CopyProof.WasNeverWrittenTo(state, shard);
    }

    // The trim would choose that copy, and only a scrub can show what would be lost with it.
    private static bool HasDisputedCopy(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(static replica => !replica.IsDead && CopyDamage.MayHoldLostWrites(replica));

    // A replica that the current move has added does not count, because that move is about to remove a replica too.
    private static bool HasSurplus(Shard shard)
    {
        var count = shard.Replicas.Length;
        if (shard.Move is { } move)
        {
            // In a rollback, the added replica has become the move's source.
            var addedId = move.IsRollBack ? move.SourceId : move.TargetId;
            if (shard.Replicas.Contains(addedId))
            {
                count--;
            }
        }

        return count > shard.ReplicationFactor;
    }

    /// <summary>
    /// Whether a scrub has compared all replicas that have their disks, or has found them as empty as an operator has
    /// confirmed. If a new scrub was required, only a scrub that began after that counts.
    /// </summary>
    public static bool WasCompared(IPlacementState state, Shard shard)
    {
        if (shard.Scrub is not { } scrub)
        {
            return false;
        }

        var scrubsCountFromRevision = shard.Surplus?.Revision ?? 0;
        var workerIdsWithDisk = shard.Replicas.Where(id => !state.GetReplica(shard, id).IsDiskLost);
        if (scrub is { WasEmpty: true, Emptiness.IsConfirmed: true })
        {
            return scrub.VisitRevision >= scrubsCountFromRevision && workerIdsWithDisk.All(scrub.ComparedIds.Contains);
        }

        return scrub.Covers(scrubsCountFromRevision, workerIdsWithDisk);
    }

    // Finds a remaining replica that lacks something that a leaving replica holds.
    private static CodedMessage? FindLoss(IPlacementState state, Shard shard, ulong leavingId)
    {
        // Look ahead to when all surplus replicas have left, so that the removals do not stop halfway.
        var remainingIds = ChooseRemainingReplicas(state, shard, leavingId);

        // A repair that has ended early, for example in a restore, leaves its removal to a trim.
        var allLeavingIds = shard.Replicas.Except(remainingIds).Where(id => !RepairConsent.AcceptsLoss(shard, id));
        foreach (var holderId in allLeavingIds)
        {
            foreach (var remainingId in remainingIds)
            {
                if (shard.Scrub!.Lacks(remainingId, holderId))
                {
                    return MessageCode.RemovalWouldLoseVectors.With(shard.Id, remainingId, holderId);
                }
            }
        }

        return null;
    }

    // Proven, live replicas are kept first, and among equals those that lack the least.
    private static ulong[] ChooseRemainingReplicas(IPlacementState state, Shard shard, ulong leavingId)
    {
        var candidates = state.GetReplicas(shard).Where(other => other.WorkerId != leavingId && !other.IsDiskLost);
        var bestFirst = candidates
            .OrderByDescending(replica => replica is { IsProven: true, IsLive: true })
            .ThenBy(CountBetterCopies);
        return [.. bestFirst.Take(shard.ReplicationFactor).Select(replica => replica.WorkerId)];
    }

    /// <summary>Counts the replicas in which scrubs found a vector or value that the given replica lacks.</summary>
    public static int CountBetterCopies(Replica replica)
    {
        if (replica.Shard.Scrub is not { } scrub)
        {
            return 0;
        }

        return replica.Shard.Replicas.Count(holderId => scrub.Lacks(replica.WorkerId, holderId));
    }

    /// <summary>Whether a scrub has compared the replicas, and is recent or was followed by few writes.</summary>
    public static bool HasFreshScrub(IPlacementState state, Shard shard)
    {
        if (!WasCompared(state, shard))
        {
            return false;
        }

        // A copy can lose vectors after the scrub if it falls so far behind that it gets an empty Raft snapshot.
        // Within MaxMissedEntries writes, it can still catch up from the log instead.
        var scrub = shard.Scrub!;
        var lastFreshIndex = scrub.AppliedIndex + CopyEvidence.MaxMissedEntries;
        if (CopyProof.GetHighestAppliedIndex(state, shard) <= lastFreshIndex)
        {
            return true;
        }

        // A busy shard passes that index at once. So a scrub also stays fresh for the time that one removal takes,
        // including the wait for the gateways' cached routes to expire.
        var lifetimeMs = ScrubLifetimeMs + RouteGrace.GetDurationMs(state);
        var ageMs = state.ClockUnixMs - scrub.ComparedUnixMs;
        return ageMs <= lifetimeMs;
    }

    /// <summary>
    /// Whether an operator's <c>--accept-loss</c> allows a replica's removal. The copies that
    /// <see cref="MayLackVectors"/> must leave first. Among equals, those with evidence against them must.
    /// </summary>
    public static bool IsLossAccepted(in Replica replica)
    {
        if (replica.Shard.Surplus is not { AcceptsLoss: true } || !HasSurplus(replica.Shard))
        {
            return false;
        }

        var worstRank = replica.State.GetReplicas(replica.Shard).Select(GetRank).Max();
        return GetRank(replica).CompareTo(worstRank) >= 0;

        static (bool, bool) GetRank(Replica copy) => (MayLackVectors(copy), copy.HasEvidence);
    }

    /// <summary>
    /// Whether a copy lacked something in a scrub, or has evidence against it that no scrub has checked. Always false
    /// below <see cref="Level8.LackingCopiesFirst"/>.
    /// </summary>
    /// <remarks>
    /// Evidence alone can mislead. An import may record a shard's only full copy as late.
    /// </remarks>
    public static bool MayLackVectors(Replica replica)
    {
        if (replica.State.FeatureLevel < Level8.LackingCopiesFirst)
        {
            return false;
        }

        var hasFewerVectors = replica.Shard.CountDifference?.FindOutlier(replica.WorkerId) is { HasMore: false };
        if (replica.Copy == CopyHealth.Incomplete || hasFewerVectors || CountBetterCopies(replica) > 0)
        {
            return true;
        }

        var evidenceRevision = replica.Shard.FindReasonRecord(replica.WorkerId)?.Revision ?? 0;
        var wasComparedSince = replica.Shard.Scrub?.Covers(evidenceRevision, [replica.WorkerId]) == true;
        return replica.HasEvidence && !wasComparedSince;
    }
}
