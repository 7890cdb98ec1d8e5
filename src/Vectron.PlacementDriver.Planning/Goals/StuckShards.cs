using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Notices when none of the shards that a goal needs can go on without the operator.</summary>
internal static class StuckShards
{
    /// <summary>How long a goal must need the operator, so that the next heartbeats can change the verdict.</summary>
    public const long ConfirmMs = 15_000;

    // Each shard takes a small plan. Of more shards, each second checks another sample.
    private const int MaxPlannedShards = 64;

    /// <summary>Judges a goal that is neither reached nor withdrawn.</summary>
    /// <param name="state">The state.</param>
    /// <param name="remaining">How much is left.</param>
    /// <param name="needingMoves">The shards that need a move, or have one.</param>
    /// <param name="needingCopies">The shards that only need their new copies to be complete.</param>
    public static GoalStatus Judge(PlacementSnapshot state, int remaining, Shard[] needingMoves, Shard[] needingCopies)
    {
        var count = needingMoves.Length + needingCopies.Length;
        if (count == 0 || FindObstacleOfAll(state, needingMoves, needingCopies) is not { } obstacle)
        {
            return new(remaining, GoalVerdict.Pending, DescribeWait(state, needingMoves, needingCopies));
        }

        var reason = $"{Plural.Of(count, "shard")} cannot go on without you. {obstacle}";
        return new(remaining, GoalVerdict.NeedsOperator, reason) { ConfirmMs = ConfirmMs };
    }

    // Returns the obstacle of one shard as an example, or null if any shard may go on.
    private static string? FindObstacleOfAll(PlacementSnapshot state, Shard[] needingMoves, Shard[] needingCopies)
    {
        // A move's other phases end by themselves.
        if (needingMoves.Any(shard => shard.Move is { Phase: not MovePhase.RemovalDue }))
        {
            return null;
        }

        var step = (needingMoves.Length / MaxPlannedShards) + 1;
        var offset = state.ClockUnixMs / 1000 % step;
        var obstacles = needingMoves
            .Where((shard, index) => index % step == offset)
            .Select(shard => (shard.Id, OperatorObstacle.Find(state, shard)))
            .Concat(needingCopies.Select(shard => (shard.Id, NewCopies.FindObstacle(state, shard))));
        string? example = null;
        foreach (var (shardId, obstacle) in obstacles)
        {
            if (obstacle is null)
            {
                return null;
            }

            example ??= $"Shard {shardId}: {obstacle}";
        }

        return example;
    }

    private static string DescribeWait(PlacementSnapshot state, Shard[] needingMoves, Shard[] needingCopies)
    {
        if (Array.Find(needingMoves, shard => shard.IsMoving) is { } moving)
        {
            return $"shard {moving.Id} is waiting: {MoveProgress.DescribeWait(state, moving)}";
        }

        return (needingMoves, needingCopies) switch
        {
            ([var shard, ..], _) => $"shard {shard.Id} has no move yet: see 'vectron-pd explain {shard.Id}'",
            (_, [var shard, ..]) => $"a new copy of shard {shard.Id} is not yet known to be complete",
            _ => "",
        };
    }
}
