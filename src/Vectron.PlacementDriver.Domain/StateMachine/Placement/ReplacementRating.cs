using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Rates the new replica that replaces a move's source, for <see cref="RemovalTable"/>. A replacement that might lack
/// vectors is rated <c>None</c>, as if there were no replacement.
/// </summary>
internal static class ReplacementRating
{
    /// <summary>Predicts the rating for a move that has not started.</summary>
    public static Replacement Predict(in Replica source, MoveKind kind, Worker? target)
    {
        var sourceLeavesFirst = !source.IsLive;
        if (sourceLeavesFirst)
        {
            return RateIfSourceLeavesFirst(source.State, source.Shard, target);
        }

        if (kind == MoveKind.Trim)
        {
            return Replacement.None;
        }

        // A live source stays until its replacement is proven, so it is enough that a proof is possible.
        return MayStayUnproven(source.State, source.Shard, target) ? Replacement.None : Replacement.Proven;
    }

    /// <summary>Rates the target of a move that is about to remove its source.</summary>
    public static Replacement RateNow(in Replica source, in Replica target, bool hasTargetJoined)
    {
        if (hasTargetJoined)
        {
            return target is { IsProven: true, IsLive: true } ? Replacement.Proven : Replacement.None;
        }

        var sourceLeavesFirst = !source.IsLive;
        if (sourceLeavesFirst)
        {
            return RateIfSourceLeavesFirst(source.State, source.Shard, target.Worker);
        }

        return Replacement.None;
    }

    /// <summary>
    /// Rates a replica that is added only after the source has left. The move cannot wait for a proof, so the best
    /// rating is <c>Assured</c>: certain to get all vectors.
    /// </summary>
    public static Replacement RateIfSourceLeavesFirst(IPlacementState state, Shard shard, Worker? target)
    {
        if (!CopyProof.IsRequired(state))
        {
            // With trust_replicas=1, RemovalTable ignores the replacement, so the costly check below is skipped.
            return Replacement.None;
        }

        return IsCertainToGetAllVectors(state, shard, target) ? Replacement.Assured : Replacement.None;
    }

    /// <summary>Whether a new replica needs a proof that it holds all vectors, and might never get one.</summary>
    public static bool MayStayUnproven(IPlacementState state, Shard shard, Worker? target)
    {
        if (!CopyProof.IsRequired(state) || IsCertainToGetAllVectors(state, shard, target))
        {
            return false;
        }

        // Equal vector counts can prove the new replica, if a proven replica reports its count. The driver no longer
        // expects such a proof once an earlier new replica of this shard has failed to get one.
        var canCountsProve = shard.CopyFailedUnixMs is null && CopyProof.HasReferenceVectorCount(state, shard);
        return !canCountsProve;
    }

    // Vector counts give no certainty in advance, because they can be compared only after the new replica exists.
    private static bool IsCertainToGetAllVectors(IPlacementState state, Shard shard, Worker? target)
    {
        var getsFullSnapshot = CopyProof.CanSendAllVectors(state, shard, shard.LeaderId) && AcceptsFullSnapshot(target);
        return getsFullSnapshot || CopyProof.WasNeverWrittenTo(state, shard);
    }

    // A target that is not chosen yet is assumed to support full snapshots.
    private static bool AcceptsFullSnapshot(Worker? target) => target is null || target.HasFullSnapshots;
}
