using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Finds moves that are no longer needed. Such a move should be cancelled, because it copies a shard in vain,
/// and its source may be unable to return.
/// </summary>
internal static class ObsoleteMoves
{
    /// <summary>Explains why a shard's move is no longer needed.</summary>
    /// <returns>Null if the move is still needed, or has already changed the shard's replicas.</returns>
    public static CodedMessage? ExplainWhyObsolete(IPlacementState state, Shard shard)
    {
        if (state.FeatureLevel < Level4.PatientPlanning)
        {
            return null;
        }

        // A move that removes first has already lost its source when it starts its target.
        if (shard.Move is not { Phase: MovePhase.Starting, RemovesFirst: false } move)
        {
            return null;
        }

        if (state.FindCollection(shard.Collection)?.Placement is not { } rules)
        {
            return null;
        }

        if (state.FindWorker(move.TargetId) is not { } target)
        {
            return null;
        }

        if (!rules.Allows(target))
        {
            return MessageCode.RulesChanged.With(shard.Collection);
        }

        if (state.FindWorker(move.SourceId) is not { } source)
        {
            // The move has no source, or its source is absent. Only its target can still be unneeded.
            return ExplainWhyTargetIsUnneeded(state, shard, move);
        }

        return ExplainWhySourceMayStay(state, shard, move, source, rules);
    }

    private static CodedMessage? ExplainWhyTargetIsUnneeded(IPlacementState state, Shard shard, ShardMove move)
    {
        var wasShortOfReplicas = move.GetCause(state) == MoveCause.MissingReplica;
        var hasEnoughReplicas = shard.Replicas.Length >= shard.ReplicationFactor;
        if (wasShortOfReplicas && hasEnoughReplicas)
        {
            // This message only states the actual and the wanted count. The current counts show that none is missing.
            return MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor);
        }

        return null;
    }

    private static CodedMessage? ExplainWhySourceMayStay(
        IPlacementState state, Shard shard, ShardMove move, Worker source, CollectionPlacement rules)
    {
        var cause = move.GetCause(state);
        var mustSourceLeave = source.IsDraining || !rules.Allows(source) || cause == MoveCause.Operator;
        if (mustSourceLeave)
        {
            return null;
        }

        // The source is neither draining nor forbidden now, so a move that was planned for either cause is obsolete.
        if (cause == MoveCause.Drain)
        {
            return MessageCode.DrainEnded.With(source.Id);
        }

        if (cause == MoveCause.Rule)
        {
            return MessageCode.RulesChanged.With(shard.Collection);
        }

        var hasRoom = source.Load.DiskMilliPercent < state.Settings.DiskHighWaterMilliPercent;
        if (cause == MoveCause.FullDisk && hasRoom)
        {
            return MessageCode.DiskHasRoomAgain.With(source.Id);
        }

        return move.Kind == MoveKind.Rebalance ? FindWorkerChange(state, shard, move) : null;
    }

    // A balancing move is obsolete if the target or any replica's worker has changed its location or size since the
    // move began. All replicas count, because they all determine the shard's spread over zones and racks.
    private static CodedMessage? FindWorkerChange(IPlacementState state, Shard shard, ShardMove move)
    {
        foreach (var id in shard.Replicas.Append(move.TargetId))
        {
            var lastChange = state.FindWorker(id)?.LastChange;
            if (lastChange is not null && lastChange.UnixMs > move.StartedUnixMs)
            {
                return MessageCode.WorkerChangedSincePlan.With(id);
            }
        }

        return null;
    }
}
