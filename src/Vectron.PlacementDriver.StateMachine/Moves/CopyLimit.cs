using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Holds the addition of a move's target back while its workers or its zone run too many copies.</summary>
/// <remarks>
/// Repairs go first. They pass stalled copies, and optional moves leave them a quarter of each limit.
/// </remarks>
internal static class CopyLimit
{
    /// <summary>Explains why a move may not begin its copy now; null if it may.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard, ShardMove move, Worker target)
    {
        // A target that holds up a stalled move would only stall another.
        var mayBypass = MoveCounts.IsRepair(move.Kind) && !HoldsUpAMove(state, target);
        foreach (var worker in CopyLoad.FindWorkers(state, shard.LeaderId, move.SourceId, target))
        {
            var load = Sum(state, worker.MovingShards, other => CountsAgainst(other, worker));
            if (FindReachedLimit(load, state.Settings.MaxMovesPerWorker, move.Kind, mayBypass) is { } limit)
            {
                return MessageCode.TooManyCopiesOfWorker.With(worker.Id, limit);
            }
        }

        var zones = LocationComparer.ByZone(state.FeatureLevel);
        var zoneLoad = Sum(state, state.MovingShards, other =>
            state.FindWorker(other.Move!.TargetId) is { } each && zones.Compare(each.Location, target.Location) == 0);
        return FindReachedLimit(zoneLoad, state.Settings.MaxMovesPerZone, move.Kind, mayBypass) is { } zoneLimit
            ? MessageCode.TooManyCopiesIntoZone.With(target.Location.Zone, zoneLimit)
            : null;
    }

    /// <summary>Explains why a move may not remove its source first, for lack of a slot; null if it may.</summary>
    public static CodedMessage? FindObstacleToRemovalFirst(IPlacementState state, Shard shard, ShardMove move) =>
        move.RemovesFirst && state.FeatureLevel >= Level14.HeldSlots && state.FindWorker(move.TargetId) is { } target
            ? FindObstacle(state, shard, move, target)
            : null;

    /// <summary>Whether a stalled move waits for this worker as its target.</summary>
    public static bool HoldsUpAMove(IPlacementState state, Worker target) => FindShards(state, target.MovingShards)
        .Any(other => other.Move!.TargetId == target.Id && StalledMoves.WaitsForTarget(state, other));

    private static int? FindReachedLimit(CopyLoad load, int setting, MoveKind kind, bool mayBypass)
    {
        if (MoveCounts.IsRepair(kind))
        {
            var extended = mayBypass ? MoveLimits.ExtendPastStalledMoves(setting, load.StalledRunning) : setting;
            return load.Running >= extended ? extended : null;
        }

        var limit = MoveCounts.IsOptional(kind) ? MoveLimits.LeaveRoomForRepairs(setting) : setting;
        return load.Running + load.ActiveRepairs >= limit ? limit : null;
    }

    private static bool CountsAgainst(Shard shard, Worker worker) =>
        worker.Id == shard.LeaderId || worker.Id == shard.Move!.SourceId || worker.Id == shard.Move.TargetId;

    private static CopyLoad Sum(IPlacementState state, IEnumerable<ulong> shardIds, Func<Shard, bool> counts) =>
        FindShards(state, shardIds).Where(counts)
            .Aggregate(default(CopyLoad), (sum, shard) => sum.Add(CopyLoad.Of(state, shard.Move!)));

    private static IEnumerable<Shard> FindShards(IPlacementState state, IEnumerable<ulong> shardIds) =>
        shardIds.Select(state.FindShard).OfType<Shard>().Where(shard => shard.IsMoving);
}
