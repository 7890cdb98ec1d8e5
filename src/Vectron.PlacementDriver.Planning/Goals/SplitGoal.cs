using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>A collection has at least a number of shards, and no requested split is left.</summary>
public static class SplitGoal
{
    /// <summary>Counts the shards that are yet to be replaced.</summary>
    public static GoalStatus Check(PlacementSnapshot state, string name, int shardCount)
    {
        if (state.FindCollection(name) is not { } collection)
        {
            return new(Remaining: 0, GoalVerdict.Withdrawn, $"collection {QuotedText.Whole(name)} was deleted");
        }

        if (collection.Split is { } request)
        {
            var status = CheckRequest(state, collection, request);
            var done = SplitProgress.DescribeDone(state, collection, request);
            return status with { Reason = $"{done}; {status.Reason}" };
        }

        var count = collection.Routes.ShardIds.Length;
        var cause = collection.SplitFailure?.ToString() ?? "no split is requested";
        var reason = $"the split was called off at {Plural.Of(count, "shard")}: {cause}";
        return count >= shardCount ? GoalStatus.Reached : new(Remaining: 0, GoalVerdict.Withdrawn, reason);
    }

    private static GoalStatus CheckRequest(PlacementSnapshot state, Collection collection, SplitRequest request)
    {
        var pending = new GoalStatus(request.Origins.Length, GoalVerdict.Pending);
        var starts = ReshapePlanner.FindRequestedSplits(state, collection);
        if (state.Reshapes.Values.FirstOrDefault(reshape => reshape.Collection == collection.Name) is { } running)
        {
            return pending with
            {
                Reason = SplitProgress.DescribeWait(state, running),
                ShardIdsToScrub = [.. ReshapePlanner.FindOriginsToScrub(state, starts)],
            };
        }

        if (!state.MaySchedule(SchedulingKind.Split))
        {
            return pending with { Reason = "splits are paused, or the cluster is frozen" };
        }

        var context = new PlacementContext(state);
        var obstacles = starts.Select(start => ReshapeRule.FindObstacle(context, start)).ToArray();
        var needsOperator = request.Origins.Zip(obstacles).All(each => IsLasting(state, each.First, each.Second));
        return pending with
        {
            Verdict = needsOperator ? GoalVerdict.NeedsOperator : GoalVerdict.Pending,
            Reason = obstacles[0]?.ToString()
                ?? "the split begins once urgent moves have begun, unless a node is short of memory",
            ShardIdsToScrub = obstacles[0]?.Code == MessageCode.ReplicaMightLackVectors && !needsOperator
                ? [request.Origins[0]]
                : [.. ReshapePlanner.FindOriginsToScrub(state, starts)],
        };
    }

    // Moves end, silent workers return or are replaced, and scrubs clear doubts. Anything else stays.
    private static bool IsLasting(PlacementSnapshot state, ulong originId, CodedMessage? obstacle) =>
        obstacle?.Code switch
        {
            MessageCode.ReplicaMightLackVectors => SplitGuards.FindDamage(state, state.Shards[originId]) is not null,
            MessageCode.SplitOfDamagedShard or MessageCode.SplitNeedsFanOut or MessageCode.TooManyShards => true,
            MessageCode.WorkerCannotSplit or MessageCode.DisksTooFullToSplit or MessageCode.DeciderListFull => true,
            MessageCode.DisksMayBeTooFullToSplit or MessageCode.SplitOverfillsSearchList => true,
            MessageCode.CountsOfZeroDoubted => true,
            _ => false,
        };
}
