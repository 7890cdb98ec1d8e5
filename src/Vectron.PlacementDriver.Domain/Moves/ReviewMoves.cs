using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Handles moves that the leader found overdue or unable to succeed. Each move is checked again against the current
/// state, and continues if the problem is gone.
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
            return freeze.Refuse(MessageCode.MovesNotReviewed.With());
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
                case MoveAction.GiveUp:
                    MoveSteps.End(draft, shard, completed: false, verdict.Why!);
                    break;
                case MoveAction.RollBack:
                    MoveSteps.RollBack(draft, shard, verdict.Why!);
                    break;
                case MoveAction.RemoveInstead:
                    MoveSteps.RemoveInstead(draft, shard, verdict.WorkerId, verdict.Why!);
                    break;
                default:
                    break;
            }
        }

        return CommandOutcome.Accepted();
    }
}
