using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Decides which copies a scrub proves to hold all vectors. That takes a comparison, which is a scrub of all replicas.
/// Only a move's target can be proven with less: without the move's dead source.
/// </summary>
internal static class ScrubProof
{
    /// <summary>Returns the shard without the reasons that a comparison clears.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="scrub">What the shard remembers of its scrubs, including this comparison.</param>
    /// <param name="startRevision">The revision at which the comparison began.</param>
    public static Shard ProveCopies(IPlacementState state, Shard shard, ScrubRecord scrub, long startRevision)
    {
        var updated = shard;
        foreach (var replica in state.GetReplicas(shard))
        {
            if (HasReasonThatScrubCanClear(replica, startRevision) && !HasDifferenceAgainst(replica, scrub))
            {
                updated = updated.WithProof(state, replica.WorkerId);
            }
        }

        return updated;
    }

    /// <summary>
    /// Whether a replica is the dead source of a move, and a scrub of the other replicas can prove the move's target.
    /// Such a source stays until that proof, so a wait for a comparison would never end.
    /// </summary>
    public static bool CanProveTargetWithout(in Replica source)
    {
        var (state, shard) = (source.State, source.Shard);
        if (shard.Move is not { Phase: MovePhase.RemovalDue, HasTarget: true, RemovesFirst: false } move)
        {
            return false;
        }

        var isDeadSource = source.WorkerId == move.SourceId
            && source is { IsDead: true, Worker.IsInMaintenance: false };
        if (!isDeadSource || state.FeatureLevel < Level11.DeadSources)
        {
            return false;
        }

        // After a mark or a difference, the source may hold vectors that all others lack.
        if (shard.FindMarkedReplica() != 0 || HasAnyDifference(source))
        {
            return false;
        }

        return CopyProof.CanScrubProve(state.GetReplica(shard, move.TargetId))
            && state.GetReplicas(shard).Any(static other => other.IsProven && other.IsLive, exceptId: move.TargetId);
    }

    /// <summary>
    /// Returns the shard with its move's target proven, if a clean scrub has read all replicas but the dead source.
    /// </summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">The shard, with the scrub's marks and differences.</param>
    /// <param name="coverage">Which workers the scrub checked, and the shard's epoch at that time.</param>
    /// <param name="startRevision">The revision at which the scrub began.</param>
    public static Shard ProveTargetOfDeadSource(
        IPlacementState state, Shard shard, ScrubbedShard coverage, long startRevision)
    {
        if (shard.Move is not { } move || !CanProveTargetWithout(state.GetReplica(shard, move.SourceId)))
        {
            return shard;
        }

        var isClean = coverage.HasReadAllReplicas(state, shard, exceptId: move.SourceId)
            && shard.Scrub!.Differences is null;
        var target = state.GetReplica(shard, move.TargetId);
        return isClean && HasReasonThatScrubCanClear(target, startRevision)
            ? shard.WithProof(state, move.TargetId)
            : shard;
    }

    private static bool HasAnyDifference(Replica replica) =>
        (replica.Shard.Scrub?.Differences ?? [])
            .Any(difference => difference.WorkerId == replica.WorkerId || difference.HolderId == replica.WorkerId);

    private static bool HasReasonThatScrubCanClear(in Replica replica, long startRevision)
    {
        var isReasonWeakEnough = CopyProof.CanScrubProve(replica);
        if (!isReasonWeakEnough || replica.IsCatchingUp || replica.IsDiskLost)
        {
            return false;
        }

        // The copy has a reason, so it has a record. The scrub cannot clear a reason that was recorded after it began.
        var reasonRecord = replica.Shard.FindReasonRecord(replica.WorkerId)!.Value;
        return reasonRecord.Revision <= startRevision;
    }

    private static bool HasDifferenceAgainst(in Replica replica, ScrubRecord scrub)
    {
        foreach (var difference in scrub.Differences ?? [])
        {
            if (CountsAgainst(difference, replica))
            {
                return true;
            }
        }

        return false;
    }

    // A difference names two copies: one lacks a vector, and the other holds it.
    private static bool CountsAgainst(CopyDifference difference, in Replica replica)
    {
        var lackingId = difference.WorkerId;
        if (replica.WorkerId == lackingId)
        {
            return !IsGivenUpBesideProvenCopy(replica.State.GetReplica(replica.Shard, difference.HolderId));
        }

        if (replica.WorkerId != difference.HolderId)
        {
            return false;
        }

        // If the copy that lacks the vector is trusted, the holder may be the wrong one: it may have missed a delete.
        var lackingCopy = replica.State.GetReplica(replica.Shard, lackingId);
        var isLackingCopyTrusted = lackingCopy.Reason is CopyReason.None or CopyReason.Doubt;
        return isLackingCopyTrusted;
    }

    // Nobody needs what only such a copy holds, and its repair would wait for ever for the others to have that.
    private static bool IsGivenUpBesideProvenCopy(in Replica holder) =>
        holder.State.FeatureLevel >= Level14.KeptDisputes
        && RepairConsent.AcceptsLoss(holder.Shard, holder.WorkerId)
        && holder.State.GetReplicas(holder.Shard)
            .Any(static other => other is { Reason: CopyReason.None, IsDiskLost: false }, exceptId: holder.WorkerId);
}
