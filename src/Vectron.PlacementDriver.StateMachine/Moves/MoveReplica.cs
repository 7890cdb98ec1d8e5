using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Moves one replica at an operator's request. If the source worker is draining, the move is treated as a drain.
/// Otherwise it is treated as a balancing move. The move starts even if scheduling is paused.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown shard or worker, and with
/// <see cref="RejectionReason.FailedPrecondition"/> if a rule forbids the move.
/// </remarks>
public sealed record MoveReplica(ulong ShardId, ulong SourceId, ulong TargetId) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level3.ManualMoves;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.FindShard(ShardId) is not { } shard)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, MessageCode.ShardNotFound.With(ShardId));
        }

        if (draft.FindWorker(SourceId) is not { } source)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(SourceId));
        }

        if (draft.FindWorker(TargetId) is null)
        {
            return CommandOutcome.Rejected(RejectionReason.NotFound, WorkerRule.NotFound(TargetId));
        }

        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingMoved.With());
        }

        var kind = source.IsDraining ? MoveKind.Drain : MoveKind.Rebalance;
        var reason = MessageCode.RequestedByOperator.With();
        var plannedMove = new MoveStart(ShardId, kind, SourceId, TargetId, shard.Epoch, reason)
            .WithCause(MoveCause.Operator, draft.FeatureLevel);

        // No replica is added beside a stranded one, so a shard that lacks replicas must be able to lose that first.
        var isStranded = draft.GetReplica(shard, source) is { IsLive: true, IsAbsent: true };
        var refusal = StartMoves.FindRefusal(draft, new PlacementContext(draft), plannedMove)
            ?? (isStranded ? null : MoveStartRule.ExplainIfNotIntact(draft, shard));
        if (refusal is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
        }

        MoveSteps.Begin(draft, shard, plannedMove);
        return CommandOutcome.Accepted();
    }
}
