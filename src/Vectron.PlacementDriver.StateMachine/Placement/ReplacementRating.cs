using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Rates the new replica that replaces a move's source, for <see cref="RemovalTable"/>. The rating <c>None</c> means
/// that the removal cannot rely on a replacement: there is none, or it might lack vectors.
/// </summary>
internal static class ReplacementRating
{
    /// <summary>For a move that has not started, predicts the rating at the time when its source leaves.</summary>
    public static Replacement Predict(in Replica source, MoveKind kind, Worker? targetIfChosen)
    {
        var sourceLeavesFirst = source.IsAbsent;
        if (sourceLeavesFirst)
        {
            return RateIfSourceLeavesFirst(source.State, source.Shard, targetIfChosen);
        }

        if (kind == MoveKind.Trim)
        {
            // A trim adds no replica.
            return Replacement.None;
        }

        // A live source stays until its replacement is proven, so it is enough that a proof is possible.
        var mayStayUnproven = MayStayUnproven(source.State, source.Shard, targetIfChosen);
        return mayStayUnproven ? Replacement.None : Replacement.Proven;
    }

    /// <summary>Rates the target of a move that is about to remove its source.</summary>
    public static Replacement RateNow(in Replica source, in Replica target, bool hasTargetJoined)
    {
        if (hasTargetJoined)
        {
            return target is { IsProven: true, IsLive: true, HasOutlyingCount: false }
                ? Replacement.Proven
                : Replacement.None;
        }

        var sourceLeavesFirst = source.IsAbsent;
        if (sourceLeavesFirst)
        {
            return RateIfSourceLeavesFirst(source.State, source.Shard, target.Worker);
        }

        // A live source cannot rely on a target that has yet to join.
        return Replacement.None;
    }

    /// <summary>
    /// Rates a replica that is added only after the source has left. The move cannot wait for a proof, so the best
    /// rating is <c>Assured</c>: certain to get all vectors.
    /// </summary>
    public static Replacement RateIfSourceLeavesFirst(IPlacementState state, Shard shard, Worker? targetIfChosen)
    {
        if (!CopyProof.IsRequired(state))
        {
            // No proof is required when trust_replicas is 1. RemovalTable then ignores the rating, so any value will
            // do, and the costly check below is skipped.
            return Replacement.None;
        }

        // A dead replica is replaced even under a leader whose count differs. The new copy then stays unverified.
        var withoutCounts = shard.CountDifference is null ? shard : shard with { CountDifference = null };
        return IsCertainToGetAllVectors(state, withoutCounts, targetIfChosen) ? Replacement.Assured : Replacement.None;
    }

    /// <summary>Whether a new replica needs a proof that it holds all vectors, and might never get one.</summary>
    public static bool MayStayUnproven(IPlacementState state, Shard shard, Worker? targetIfChosen)
    {
        if (!CopyProof.IsRequired(state) || IsCertainToGetAllVectors(state, shard, targetIfChosen))
        {
            return false;
        }

        var canCountsProve = shard.CopyFailedUnixMs is null && Level12CountProof.HasReferenceCount(state, shard);
        return !canCountsProve;
    }

    private static bool IsCertainToGetAllVectors(IPlacementState state, Shard shard, Worker? targetIfChosen)
    {
        var getsFullSnapshot = CopyProof.CanSendAllVectors(state, shard, shard.LeaderId)
            && AcceptsFullSnapshot(targetIfChosen);
        return getsFullSnapshot || CopyProof.WasNeverWrittenTo(state, shard);
    }

    // A target that is not chosen yet is assumed to support full snapshots.
    private static bool AcceptsFullSnapshot(Worker? targetIfChosen) =>
        targetIfChosen is null || targetIfChosen.HasFullSnapshots;
}
