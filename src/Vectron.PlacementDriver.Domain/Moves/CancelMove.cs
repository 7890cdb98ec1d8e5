using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// An operator cancels the move of a shard. A move that has not changed the group ends at once. A target that has joined is removed again
/// and can never hold the shard afterwards: the command is then accepted with its id.
/// </summary>
/// <remarks>
/// Refused as <see cref="RejectionReason.NotFound"/> for an unknown shard, and as <see cref="RejectionReason.FailedPrecondition"/> without
/// a move, or once the removal of the source was served to the shard's leader.
/// </remarks>
public sealed record CancelMove(ulong ShardId) : Command
{
    /// <inheritdoc/>
    public override int SinceFeatureLevel() => FeatureLevels.ManualMoves;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindShard(ShardId) is not { } shard)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.ShardNotFound.With(ShardId));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Refuse(MessageCode.MovesNotReviewed.With());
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

        // Ending a move blames a target that has not started the shard. This one was not given the time.
        var startFailedUnixMs = draft.FindWorker(targetId)?.StartFailedUnixMs;
        MoveSteps.End(draft, shard, completed: false, MessageCode.CancelledByOperator.With());
        if (startFailedUnixMs is { } before)
        {
            draft.Put(draft.FindWorker(targetId)! with { StartFailedUnixMs = before });
        }

        return CommandOutcome.Accepted();
    }

    private static CodedMessage? FindRefusal(PlacementDraft draft, Shard shard) => shard.Move switch
    {
        _ when !shard.IsMoving => MessageCode.NoMoveToCancel.With(shard.Id),
        { IsRollBack: true } => MessageCode.MoveAlreadyRolledBack.With(shard.Id),
        { SourceId: not 0 } move when !shard.Replicas.Contains(move.SourceId) =>
            MessageCode.RemovalAlreadyServed.With(MoveName.Of(shard.Id, move), move.SourceId),
        { SourceId: not 0 } move when shard.Replicas.Contains(move.TargetId) && IsTargetBetter(draft, shard, move) =>
            MessageCode.CancelWouldLoseCopy.With(MoveName.Of(shard.Id, move), move.SourceId),
        _ => null,
    };

    private static bool IsTargetBetter(PlacementDraft draft, Shard shard, ShardMove move) =>
        HealthOf.Copy(draft, shard, move.TargetId).Allows(Permission.Redundancy)
        && !(draft.IsLive(shard, move.SourceId) && HealthOf.Copy(draft, shard, move.SourceId).Allows(Permission.Redundancy));
}
