using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// An operator moves one replica. It is a balancing move, or part of a drain if its worker is draining, and follows the same rules. Pauses
/// do not hold it back.
/// </summary>
/// <remarks>
/// Refused as <see cref="RejectionReason.NotFound"/> for an unknown shard or worker, and as
/// <see cref="RejectionReason.FailedPrecondition"/> when a rule forbids it.
/// </remarks>
public sealed record MoveReplica(ulong ShardId, ulong SourceId, ulong TargetId) : Command
{
    /// <inheritdoc/>
    public override int SinceFeatureLevel() => FeatureLevels.ManualMoves;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindShard(ShardId) is not { } shard)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.ShardNotFound.With(ShardId));
        }

        if (draft.FindWorker(SourceId) is not { } source || draft.FindWorker(TargetId) is null)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(draft.FindWorker(SourceId) is null ? SourceId : TargetId));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Refuse(MessageCode.NothingMoved.With());
        }

        var kind = source.IsDraining ? MoveKind.Drain : MoveKind.Rebalance;
        var start = new MoveStart(ShardId, kind, SourceId, TargetId, shard.Epoch, MessageCode.RequestedByOperator.With());
        if ((StartMoves.FindRefusal(draft, new PlacementContext(draft), start) ?? MoveStartRule.FindDamage(draft, shard)) is { } refusal)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
        }

        MoveSteps.Begin(draft, shard, start);
        return CommandOutcome.Accepted();
    }
}
