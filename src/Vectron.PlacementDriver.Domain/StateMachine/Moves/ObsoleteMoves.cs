using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Finds moves whose reason is gone. Finishing such a move would bar its source from the shard for nothing.</summary>
internal static class ObsoleteMoves
{
    /// <summary>Explains why a shard's move is no longer needed.</summary>
    /// <returns>Null if it is still needed, or if the shard's leader has already been sent other replicas.</returns>
    public static CodedMessage? FindReason(IPlacementState state, Shard shard)
    {
        if (state.FeatureLevel < FeatureLevels.PatientPlanning
            || shard.Move is not { Phase: MovePhase.Starting, RemovesFirst: false } move
            || state.FindCollection(shard.Collection)?.Placement is not { } rules
            || state.FindWorker(move.TargetId) is not { } target)
        {
            return null;
        }

        if (!rules.Allows(target))
        {
            return MessageCode.RulesChanged.With(shard.Collection);
        }

        // A planner's reason has the cause of the move as its first argument, and then says why it chose the target.
        var cause = move.Reason is { Code: MessageCode.PlanTarget, Arguments: [var first, ..] } ? first.Message?.Code : null;
        if (state.FindWorker(move.SourceId) is not { } source)
        {
            var hasEnoughReplicas = shard.Replicas.Length >= shard.ReplicationFactor;
            return cause == MessageCode.PlanReplicasWanted && hasEnoughReplicas
                ? MessageCode.PlanReplicasWanted.With(shard.Id, shard.Replicas.Length, shard.ReplicationFactor)
                : null;
        }

        var mustSourceLeave = source.IsDraining || !rules.Allows(source) || move.IsByHand;
        if (mustSourceLeave)
        {
            return null;
        }

        var hasRoom = source.Load.DiskMilliPercent < state.Settings.DiskHighWaterMilliPercent;
        return cause switch
        {
            MessageCode.DeciderDraining => MessageCode.DrainEnded.With(source.Id),
            MessageCode.PlanLack => MessageCode.RulesChanged.With(shard.Collection),
            MessageCode.PlanFullDisk when hasRoom => MessageCode.DiskHasRoomAgain.With(source.Id),
            _ => move.Kind == MoveKind.Rebalance ? FindChange(state, shard, move) : null,
        };
    }

    // The spread of a shard depends on all its replicas, not only on the one that moves.
    private static CodedMessage? FindChange(IPlacementState state, Shard shard, ShardMove move)
    {
        var changedId = shard.Replicas
            .Append(move.TargetId)
            .FirstOrDefault(id => state.FindWorker(id)?.LastChange?.UnixMs > move.StartedUnixMs);
        return changedId == 0 ? null : MessageCode.WorkerChangedSincePlan.With(changedId);
    }
}
