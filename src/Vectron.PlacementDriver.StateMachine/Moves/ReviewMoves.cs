using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Retries, changes or aborts moves that are overdue or can no longer succeed. The driver's leader proposes this command.
/// Each move is checked again against the current state, and continues if the problem is gone.
/// </summary>
/// <param name="ShardIds">The shards whose moves are reviewed.</param>
public sealed record ReviewMoves(ImmutableArray<ulong> ShardIds) : Command
{
    /// <inheritdoc/>
    public override string? Validate() => ShardIds.IsDefault ? "the list of shards is missing" : null;

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.MovesNotReviewed.With());
        }

        foreach (var id in ShardIds)
        {
            if (draft.FindShard(id) is not { IsMoving: true } shard)
            {
                continue;
            }

            var verdict = MoveTimeouts.Evaluate(draft, shard, draft.ClockUnixMs);
            switch (verdict.Action)
            {
                case MoveAction.Retry:
                    MoveSteps.Retry(draft, shard);
                    break;
                case MoveAction.Prolong:
                    MoveSteps.EnterPhase(draft, shard, shard.Move!.Phase);
                    break;
                case MoveAction.GiveUp:
                    MoveSteps.End(draft, shard, isCompleted: false, verdict.Reason!);
                    break;
                case MoveAction.Cancel:
                    MoveSteps.Cancel(draft, shard, verdict.Reason!, barsTarget: false);
                    break;
                case MoveAction.RollBack:
                    MoveSteps.RollBack(draft, shard, verdict.Reason!, hasTargetFailed: verdict.DeadWorkerId == 0);
                    break;
                case MoveAction.Withdraw:
                    var blameless = shard with { Move = shard.Move! with { SparesTarget = true } };
                    MoveSteps.RollBack(draft, blameless, verdict.Reason!, hasTargetFailed: false);
                    break;
                case MoveAction.RemoveInstead:
                    MoveSteps.RemoveDeadReplicaInstead(draft, shard, verdict.DeadWorkerId, verdict.Reason!);
                    break;
                default:
                    break;
            }
        }

        return CommandOutcome.Accepted();
    }
}
