using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Finds moves that should give up their target before the removal. Either the source must stay after all, or the
/// target is outvoted, draining, forbidden or lost. To finish such a move would give up a sound replica for a worse
/// one.
/// </summary>
internal static class UnwantedTargets
{
    /// <summary>Explains why a move should give up its target; null if it should not, or no longer can.</summary>
    public static CodedMessage? Explain(IPlacementState state, Shard shard, ShardMove move, long nowUnixMs)
    {
        if (state.FindWorker(move.TargetId) is not { } target)
        {
            return null;
        }

        return ExplainFindings(state, shard, move)
            ?? (CanGiveUpTarget(state, shard, move) ? ExplainWorker(state, shard, target, nowUnixMs) : null);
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

    private static CodedMessage? ExplainFindings(IPlacementState state, Shard shard, ShardMove move)
    {
        var source = state.GetReplica(shard, move.SourceId);
        if (state.FeatureLevel < Level14.PromptRollBacks || !shard.Replicas.Contains(move.SourceId) || !source.IsLive)
        {
            return null;
        }

        if (shard.Replicas.Contains(move.TargetId) && state.GetReplica(shard, move.TargetId).IsOutvoted)
        {
            return MessageCode.TargetOutvoted.With(move.TargetId, shard.Id);
        }

        // A marked source only waits for a proven copy, which its target may become.
        var mustSourceStay = RemovalTable.Decide(source, Replacement.Proven) switch
        {
            RemovalVerdict.KeptForDispute or RemovalVerdict.KeptForLeader => true,
            RemovalVerdict.KeptForMark => !source.IsMarked,
            _ => false,
        };
        return mustSourceStay ? state.CopyRules.FindMarkObstacle(state, shard, move.SourceId) : null;
    }

    private static CodedMessage? ExplainWorker(IPlacementState state, Shard shard, Worker target, long nowUnixMs)
    {
        if (target.IsDraining)
        {
            return MessageCode.TargetDraining.With(target.Id);
        }

        if (state.FindCollection(shard.Collection)?.Placement.Allows(target) == false)
        {
            return MessageCode.RulesChanged.With(shard.Collection);
        }

        return SeemsLost(state, target, nowUnixMs) && IsReplaceable(state, shard, target)
            ? MessageCode.TargetSilent.With(target.Id)
            : null;
    }

    private static bool SeemsLost(IPlacementState state, Worker target, long nowUnixMs) =>
        target is { Healthy: false, IsInMaintenance: false }
        && nowUnixMs - target.LastHeartbeatUnixMs >= DownTimeout.GetShortMs(state);

    // The target may only be rebooting. So it must lose nothing for good, and another worker must be as good a place.
    private static bool IsReplaceable(IPlacementState state, Shard shard, Worker target)
    {
        var move = shard.Move!;
        var isCautious = state.FeatureLevel >= Level14.PromptRollBacks;
        if (isCautious && shard.Replicas.Contains(target.Id) && !ReturnRule.GetsOwnNodeId(state, shard, target))
        {
            return false;
        }

        var context = new PlacementContext(state, enforcesMoveLimits: false);
        return context.GetMatchingWorkers(shard).EligibleWorkers
            .Where(worker => !isCautious || CountNeighbours(worker) <= CountNeighbours(target))
            .Select(worker => new PlacementRequest(context, worker, shard, move.Kind, move.SourceId))
            .Any(request => DeciderChain.EvaluateShard(request) == Verdict.Yes);

        Neighbours CountNeighbours(Worker worker) =>
            Topology.CountNeighbours(state, shard, worker, move.SourceId, move.TargetId);
    }
}
