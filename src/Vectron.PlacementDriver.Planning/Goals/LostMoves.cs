using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Notices when a cancelled move will not come back.</summary>
internal static class LostMoves
{
    // A shard may be missing from the plan while it waits for a heartbeat.
    private const long UnplannedConfirmMs = 11_000;

    // A partial plan with more moves than this has stopped for their number, and so says nothing about the others.
    private const int MaxMovesOfConclusivePlan = 1_000;

    /// <summary>Returns the shards' moves, except those that are rolling back.</summary>
    public static ImmutableArray<FollowedMove> ListRunning(IEnumerable<Shard> shards) =>
    [
        .. shards.Where(shard => shard.Move is { IsRollBack: false })
            .Select(shard => new FollowedMove(shard.Id, shard.Move!.Kind, shard.Move.SourceId, shard.Move.TargetId)),
    ];

    /// <summary>Withdraws a goal if one of its moves was cancelled and will not be planned again; else null.</summary>
    public static GoalStatus? Judge(
        PlacementSnapshot state, IEnumerable<FollowedMove> moves, int remaining, CancellationToken cancellationToken)
    {
        var cancelled = moves.Where(move => move.IsCancelled(state)).ToArray();
        if (JudgeHeld(state, cancelled, remaining) is { } held)
        {
            return held;
        }

        // No plan has a shard that is still rolling back.
        var idleIds = cancelled.Select(move => move.ShardId).Where(id => state.Shards[id].Move is null).ToArray();
        if (idleIds.Length == 0)
        {
            return null;
        }

        var wholePlan = MovePlan.CreateForAllMoves(state, cancellationToken);
        var plannedIds = ListUpcoming(state, wholePlan, cancellationToken)?.Select(move => move.ShardId);
        ulong[] unplannedIds = plannedIds is null ? [] : [.. idleIds.Except(plannedIds)];
        return unplannedIds.Length > 0 ? DescribeUnplanned(unplannedIds[0], remaining) : null;
    }

    /// <summary>Withdraws a goal if a pause or the freeze keeps a cancelled move from returning; else null.</summary>
    /// <remarks>A pause alone withdraws no goal, because somebody may resume it.</remarks>
    public static GoalStatus? JudgeHeld(PlacementSnapshot state, IEnumerable<FollowedMove> cancelled, int remaining)
    {
        var held = cancelled.FirstOrDefault(move => !state.MaySchedule(ShardOutlook.GetSchedulingKind(move.Kind)));
        if (held is null)
        {
            return null;
        }

        var kind = SchedulingKindName.Of(ShardOutlook.GetSchedulingKind(held.Kind));
        var hold = state.Freeze is null
            ? $"{kind} is paused, until you run 'vectron-pd scheduling resume {kind}'"
            : "the cluster is frozen";
        return new(remaining, GoalVerdict.Withdrawn, $"the move of shard {held.ShardId} was cancelled, and {hold}");
    }

    /// <summary>Withdraws a goal, because no plan has the shard whose move was cancelled.</summary>
    public static GoalStatus DescribeUnplanned(ulong shardId, int remaining)
    {
        var reason = $"the move of shard {shardId} was cancelled, and the driver plans no other: "
            + $"see 'vectron-pd explain {shardId}'";
        return new(remaining, GoalVerdict.Withdrawn, reason) { ConfirmMs = UnplannedConfirmMs };
    }

    /// <summary>Lists the moves that have yet to start, including paused ones; null if there are too many.</summary>
    public static IEnumerable<MoveStart>? ListUpcoming(
        PlacementSnapshot state, MovePlan wholePlan, CancellationToken cancellationToken)
    {
        if (!wholePlan.IsPartial)
        {
            return wholePlan.Moves;
        }

        // A forecast stops early in a large cluster, but a plan of the next moves always finishes.
        return wholePlan.Moves.Length > MaxMovesOfConclusivePlan
            ? null
            : wholePlan.Moves.Concat(MovePlan.CreateForNextMoves(state, cancellationToken).Moves);
    }
}
