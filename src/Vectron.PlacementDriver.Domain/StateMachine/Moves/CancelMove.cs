using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Cancels a shard's move at an operator's request. If the shard's Raft group has not changed yet, the move ends at
/// once. If the target worker has already joined the group, it is removed again and can never rejoin. In that case the
/// command returns the target's id.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown shard. Rejected with
/// <see cref="RejectionReason.FailedPrecondition"/> if there is no move, or the shard's leader was already told to
/// remove the source.
/// </remarks>
public sealed record CancelMove(ulong ShardId) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => FeatureLevels.ManualMoves;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindShard(ShardId) is not { } shard)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.ShardNotFound.With(ShardId));
        }

        if (draft.Freeze is { } freeze)
        {
            // Moves cannot be changed while the cluster is frozen.
            return freeze.Reject(MessageCode.MovesNotReviewed.With());
        }

        if (FindRefusal(draft, shard) is { } refusal)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
        }

        var targetId = shard.Move!.TargetId;
        if (shard.Replicas.Contains(targetId))
        {
            MoveSteps.RollBack(draft, shard, MessageCode.CancelledByOperator.With());
            return CommandOutcome.Accepted(targetId);
        }

        // The target is barred for a while, so that the same move is not planned again at once.
        MoveSteps.Cancel(draft, shard, MessageCode.CancelledByOperator.With(), barsTarget: true);
        return CommandOutcome.Accepted();
    }

    private static CodedMessage? FindRefusal(PlacementDraft draft, Shard shard) => shard.Move switch
    {
        _ when !shard.IsMoving => MessageCode.NoMoveToCancel.With(shard.Id),
        { IsRollBack: true } => MessageCode.MoveAlreadyRolledBack.With(shard.Id),

        // Too late: the shard's leader was already told to remove the source.
        { SourceId: not 0 } move when !shard.Replicas.Contains(move.SourceId) =>
            MessageCode.RemovalAlreadyServed.With(MoveName.Of(shard.Id, move), move.SourceId),
        { SourceId: not 0 } move when shard.Replicas.Contains(move.TargetId) && WouldLoseBetterCopy(draft, shard, move) =>
            MessageCode.CancelWouldLoseCopy.With(MoveName.Of(shard.Id, move), move.SourceId),
        _ => null,
    };

    // A cancellation removes the target and keeps the source. This loses the better copy if the target's copy is
    // complete (it counts for redundancy), while the source is not live or its copy is not complete.
    private static bool WouldLoseBetterCopy(PlacementDraft draft, Shard shard, ShardMove move)
    {
        if (!draft.GetReplica(shard, move.TargetId).Copy.Allows(Permission.Redundancy))
        {
            return false;
        }

        var source = draft.GetReplica(shard, move.SourceId);
        return !source.IsLive || !source.Copy.Allows(Permission.Redundancy);
    }
}
