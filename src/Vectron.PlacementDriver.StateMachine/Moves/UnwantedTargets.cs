using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Finds moves whose target should no longer get the replica: it is draining, the rules forbid it, or it seems lost.
/// To finish such a move would give up a sound replica for one that has to move again.
/// </summary>
internal static class UnwantedTargets
{
    /// <summary>Explains why a move should give up its target; null if it should not, or no longer can.</summary>
    public static CodedMessage? Explain(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (state.FindWorker(move.TargetId) is not { } target || !CanGiveUpTarget(state, shard, move))
        {
            return null;
        }

        if (target.IsDraining)
        {
            return MessageCode.TargetDraining.With(target.Id);
        }

        if (state.FindCollection(shard.Collection)?.Placement.Allows(target) == false)
        {
            return MessageCode.RulesChanged.With(shard.Collection);
        }

        return SeemsLost(state, target, nowUnixMs) && CanAnotherWorkerTakeCopy(state, shard, move)
            ? MessageCode.TargetSilent.With(target.Id)
            : null;
    }

    /// <summary>Whether the shard would be no worse off if the move's source stayed in place of its target.</summary>
    public static bool CanGiveUpTarget(IPlacementState state, Shard shard, ShardMove move)
    {
        var hasBothEnds = move.HasTarget && shard.Replicas.Contains(move.SourceId);
        if (!hasBothEnds || state.FeatureLevel < Level13.WantedTargets)
        {
            return false;
        }

        // A target that has caught up may be the better copy.
        var source = state.GetReplica(shard, move.SourceId);
        return source.IsLive
            && (move.Phase != MovePhase.RemovalDue || (source.IsProven && !CopyDamage.IsDamaged(source)));
    }

    private static bool SeemsLost(IPlacementState state, Worker target, long nowUnixMs) =>
        target is { Healthy: false, IsInMaintenance: false }
        && nowUnixMs - target.LastHeartbeatUnixMs >= DownTimeout.GetShortMs(state);

    // Otherwise the wait for the target's return is the only way to finish, and it may not be able to join twice.
    private static bool CanAnotherWorkerTakeCopy(IPlacementState state, Shard shard, ShardMove move)
    {
        var context = new PlacementContext(state, enforcesMoveLimits: false);
        return context.GetMatchingWorkers(shard).EligibleWorkers
            .Select(worker => new PlacementRequest(context, worker, shard, move.Kind, move.SourceId))
            .Any(request => DeciderChain.EvaluateShard(request) == Verdict.Yes);
    }
}
