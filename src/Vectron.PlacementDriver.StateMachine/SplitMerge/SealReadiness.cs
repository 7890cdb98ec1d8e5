using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// Decides when origins may be sealed. Calls wait under the seal until every replica has reported, and searches go to
/// every replica afterwards. So all of them must have caught up before.
/// </summary>
internal static class SealReadiness
{
    /// <summary>Returns a reshape that copies with what a worker's heartbeat has just shown.</summary>
    public static ShardReshape AfterHeartbeat(IPlacementState state, ShardReshape reshape, ulong workerId)
    {
        if (state.FeatureLevel < Level14.ShortSeals || !state.FindShard(reshape.Id)!.Replicas.Contains(workerId))
        {
            return reshape;
        }

        // A goal from before the end of the copying would prove nothing.
        if (reshape.Ready.Length < reshape.Successors.Length)
        {
            return reshape.Paces is null ? reshape : reshape with { Paces = null };
        }

        var shards = ListShards(state, reshape);
        var goals = shards.Select(shard => state.GetReplicas(shard).Max(each => each.AppliedIndex)).ToImmutableArray();
        var hasCaughtUp = shards.Zip(FindPace(reshape, workerId)?.Goals ?? goals)
            .All(each => HasReached(state.GetReplica(each.First, workerId), each.Second));
        var paces = (reshape.Paces ?? []).Where(pace => pace.WorkerId != workerId)
            .Append(new WorkerPace(workerId, hasCaughtUp, goals));
        return reshape with { Paces = [.. paces.OrderBy(pace => pace.WorkerId)] };
    }

    /// <summary>Explains why the seal must wait, although all successors follow; null if it need not.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, ShardReshape reshape)
    {
        if (reshape.AwaitsBackup is not null)
        {
            return MessageCode.ReshapeAwaitsBackup.With();
        }

        if (state.FeatureLevel < Level14.ShortSeals)
        {
            return null;
        }

        var lateId = state.FindShard(reshape.Id)!.Replicas.FirstOrDefault(id =>
            FindPace(reshape, id) is not { HasCaughtUp: true }
            || state.FindWorker(id) is not { IsServing: true, IsSuspect: false });
        if (lateId != 0)
        {
            return MessageCode.SealAwaitsWorker.With(lateId);
        }

        return MayCachedRoutesMissSuccessors(state, reshape)
            ? MessageCode.SealAwaitsRoutes.With()
            : SealedCounts.FindDifference(state, reshape) ?? ReshapeReview.FindLostCondition(state, reshape);
    }

    private static Shard[] ListShards(IPlacementState state, ShardReshape reshape) =>
        [.. reshape.Origins.Concat(reshape.Successors).Select(id => state.FindShard(id)!)];

    private static WorkerPace? FindPace(ShardReshape reshape, ulong workerId) =>
        (reshape.Paces ?? []).FirstOrDefault(pace => pace.WorkerId == workerId);

    // A restarted worker may report no index of an idle origin. A successor reports none while it installs a snapshot.
    private static bool HasReached(in Replica replica, ulong goal) =>
        replica.TakesPart
        && (replica.ReportsIndex ? replica.AppliedIndex >= goal : goal == 0 || !replica.Shard.IsForming);

    // Such a worker left the routes when the copying began. It will drop the origins, and have empty successors.
    private static bool MayCachedRoutesMissSuccessors(IPlacementState state, ShardReshape reshape) =>
        state.ClockUnixMs - reshape.StartedUnixMs < RouteGrace.GetDurationMs(state)
        && state.AllWorkers.Any(SearchCopies.LacksBackfill);
}
