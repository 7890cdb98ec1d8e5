using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Finds moves that are no longer needed. Such a move should be cancelled, because its source could never rejoin the
/// shard once it is removed.
/// </summary>
internal static class ObsoleteMoves
{
    /// <summary>Explains why a shard's move is no longer needed.</summary>
    /// <returns>Null if the move is still needed, or has already changed the shard's replicas.</returns>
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

        // A planner stores a PlanTarget message as the move's reason. Its first argument is a nested message, whose
        // code says what caused the move.
        var cause = move.Reason is { Code: MessageCode.PlanTarget, Arguments: [var first, ..] } ? first.Message?.Code : null;
        if (state.FindWorker(move.SourceId) is not { } source)
        {
            // A move without a source only adds a replica.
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

        // The source is not draining, and the rules allow it. So a move is obsolete if its cause was a drain, or a
        // rule that the source did not meet (PlanLack).
        var hasRoom = source.Load.DiskMilliPercent < state.Settings.DiskHighWaterMilliPercent;
        return cause switch
        {
            MessageCode.DeciderDraining => MessageCode.DrainEnded.With(source.Id),
            MessageCode.PlanLack => MessageCode.RulesChanged.With(shard.Collection),
            MessageCode.PlanFullDisk when hasRoom => MessageCode.DiskHasRoomAgain.With(source.Id),
            _ => move.Kind == MoveKind.Rebalance ? FindChange(state, shard, move) : null,
        };
    }

    // A balancing move is obsolete if the target or any replica's worker has changed its location or size since the
    // move began. All replicas count, because they all determine the shard's spread over zones and racks.
    private static CodedMessage? FindChange(IPlacementState state, Shard shard, ShardMove move)
    {
        var changedId = shard.Replicas
            .Append(move.TargetId)
            .FirstOrDefault(id => state.FindWorker(id)?.LastChange?.UnixMs > move.StartedUnixMs);
        return changedId == 0 ? null : MessageCode.WorkerChangedSincePlan.With(changedId);
    }
}
