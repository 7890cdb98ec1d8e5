using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Cancels a shard's move at an operator's request. If the shard's Raft group has not changed yet, the move ends at
/// once. If the target worker has already joined the group, it is removed again. In that case the command
/// returns the target's id. A request for a repair is withdrawn with its move, or before it has one.
/// So is an accepted loss.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.NotFound"/> for an unknown shard. Rejected with
/// <see cref="RejectionReason.FailedPrecondition"/> if there is no move, the move is already being rolled back, the
/// shard's leader was already told to remove the source, or removing the target would lose the better copy.
/// A frozen cluster also rejects the command.
/// </remarks>
public sealed record CancelMove(ulong ShardId) : Command
{
    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level3.ManualMoves;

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

        if (!shard.IsMoving && RepairConsent.HasOperatorSpoken(shard))
        {
            draft.Put(WithdrawRepair(draft, shard));
            return CommandOutcome.Accepted();
        }

        if (FindRefusal(draft, shard) is { } refusal)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, refusal);
        }

        if (RepairMoves.IsUnderWay(shard) && RepairConsent.IsRequested(shard))
        {
            shard = WithdrawRepair(draft, shard);
        }

        var targetId = shard.Move!.TargetId;
        if (shard.Replicas.Contains(targetId))
        {
            MoveSteps.RollBack(draft, shard, MessageCode.CancelledByOperator.With(), hasTargetFailed: false);
            return CommandOutcome.Accepted(targetId);
        }

        // The target is barred for a while, so that the same move is not planned again at once.
        MoveSteps.Cancel(draft, shard, MessageCode.CancelledByOperator.With(), barsTarget: true);
        return CommandOutcome.Accepted();
    }

    // The record stays without the request, because it also keeps a trim from removing the copy.
    private static Shard WithdrawRepair(PlacementDraft draft, Shard shard)
    {
        var workerId = shard.Repair!.WorkerId;
        var message = MessageCode.RepairWithdrawn.With(workerId, shard.Id);
        draft.AddHistoryEntry(HistorySubject.Move, message, shardId: shard.Id, collection: shard.Collection);
        return shard with { Repair = new CopyRepair(workerId) };
    }

    private static CodedMessage? FindRefusal(PlacementDraft draft, Shard shard)
    {
        if (!shard.IsMoving)
        {
            return MessageCode.NoMoveToCancel.With(shard.Id);
        }

        var move = shard.Move!;
        if (move.IsRollBack)
        {
            return MessageCode.MoveAlreadyRolledBack.With(shard.Id);
        }

        if (!move.HasSource)
        {
            return null;
        }

        if (!shard.Replicas.Contains(move.SourceId))
        {
            // Too late: the shard's leader was already told to remove the source.
            return MessageCode.RemovalAlreadyServed.With(MoveName.Of(shard.Id, move), move.SourceId);
        }

        var hasTargetJoined = shard.Replicas.Contains(move.TargetId);
        if (hasTargetJoined && WouldLoseBetterCopy(draft, shard, move))
        {
            return MessageCode.CancelWouldLoseCopy.With(MoveName.Of(shard.Id, move), move.SourceId);
        }

        return null;
    }

    // A cancellation removes the target and keeps the source.
    private static bool WouldLoseBetterCopy(PlacementDraft draft, Shard shard, ShardMove move)
    {
        var target = draft.GetReplica(shard, move.TargetId);
        if (!HasCredibleCopy(target))
        {
            return false;
        }

        var source = draft.GetReplica(shard, move.SourceId);
        var isSourceAsGood = source.IsLive && HasCredibleCopy(source);
        return !isSourceAsGood;
    }

    // Only a credible copy counts for redundancy.
    private static bool HasCredibleCopy(in Replica replica) => replica.Copy.Allows(Permission.Redundancy);
}
