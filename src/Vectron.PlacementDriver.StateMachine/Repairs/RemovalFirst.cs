using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>
/// Guards a repair that removes the damaged copy first. The shard has a voter too few until a second move, an ordinary
/// fill-up, has added one. So everything that this fill-up needs is checked before the removal.
/// </summary>
internal static class RemovalFirst
{
    /// <summary>How many shards of one worker may lack a voter for a repair at the same time.</summary>
    public const int MaxShardsPerWorker = 4;

    private const int MinReplicas = 3;

    /// <summary>Explains why the shard could not be filled up again, or is too small; null if neither holds.</summary>
    public static CodedMessage? FindLastingObstacle(PlacementContext context, Replica damaged)
    {
        var shard = damaged.Shard;
        if (Math.Min(shard.ReplicationFactor, shard.Replicas.Length) < MinReplicas)
        {
            return MessageCode.RepairNeedsThreeReplicas.With(shard.Id, shard.Collection);
        }

        // An earlier repair may have left a new replica beside the damaged one.
        var needsFillUp = shard.Replicas.Length <= shard.ReplicationFactor;
        return needsFillUp && !WouldAnyWorkerBeTaken(context, damaged)
            ? MessageCode.RepairWithoutWorker.With(damaged.WorkerId, shard.Id)
            : null;
    }

    /// <summary>Explains why the copy may not be removed now; null if it may.</summary>
    public static CodedMessage? FindObstacle(PlacementContext context, Replica damaged)
    {
        var (state, shard) = (damaged.State, damaged.Shard);
        if (!RepairConsent.IsRequested(shard))
        {
            return MessageCode.RepairNeedsSpare.With(damaged.WorkerId, shard.Id, shard.Collection);
        }

        if (state.Pauses.Any(pause => pause.Kind == SchedulingKind.Repair))
        {
            return MessageCode.RepairWithoutFillUp.With(shard.Id);
        }

        // Any of the others may lead next, and must then send its copy.
        var others = RemainingCopies.List(damaged);
        return RemainingCopies.FindFirst(others, MessageCode.RepairAwaitsMaintenance, MayBeStopped)
            ?? RemainingCopies.FindFirst(others, MessageCode.RepairAwaitsWrite, MaySendWithoutIndex)
            ?? FindLastingObstacle(context, damaged)
            ?? RemainingCopies.FindNeedForScrub(state, shard);

        static bool MayBeStopped(Replica other) => other.Worker is { MayBeStoppedForMaintenance: true };
        static bool MaySendWithoutIndex(Replica other) => IgnoredSnapshots.MaySendWithoutIndex(other);
    }

    /// <summary>Names a member that has sent no heartbeat since the route grace ended; null if all have.</summary>
    /// <remarks>A crash during the grace is not noticed yet, and the smaller group needs every member.</remarks>
    public static CodedMessage? FindUnheardMember(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!RepairMoves.OnlyRemoves(move) || move.UnroutedSinceUnixMs is not { } unroutedUnixMs)
        {
            return null;
        }

        var graceEndUnixMs = unroutedUnixMs + RouteGrace.GetDurationMs(state);
        return RemainingCopies.FindFirst(
            RemainingCopies.List(state.GetReplica(shard, move.SourceId)),
            MessageCode.RepairAwaitsHeartbeat,
            other => other.Worker?.LastHeartbeatUnixMs < graceEndUnixMs);
    }

    /// <summary>The shards that lack a voter because of a repair, or are about to.</summary>
    public static List<Shard> FindWeakenedShards(IPlacementState state) =>
    [
        .. state.MovingShards.Union(state.MisreplicatedShards)
            .Select(id => state.FindShard(id)!)
            .Where(shard => RepairMoves.OnlyRemoves(shard.Move) || AwaitsFillUp(state, shard)),
    ];

    /// <summary>Explains that a worker of the shard has enough weakened shards; null if none has.</summary>
    public static CodedMessage? FindReachedLimit(Shard shard, List<Shard> weakenedShards)
    {
        var busyId = shard.Replicas
            .FirstOrDefault(id => weakenedShards.Count(other => other.Replicas.Contains(id)) >= MaxShardsPerWorker);
        return busyId == 0 ? null : MessageCode.TooManyRemovalsFirst.With(busyId, MaxShardsPerWorker);
    }

    /// <summary>Whether a recent repair has removed a copy, and no new one has caught up yet.</summary>
    public static bool AwaitsFillUp(IPlacementState state, Shard shard) =>
        state.ClockUnixMs - shard.RepairedUnixMs < RepairConsent.RelapseMs
        && (shard.Replicas.Length < shard.ReplicationFactor || shard.Move is { Kind: MoveKind.FillUp });

    private static bool WouldAnyWorkerBeTaken(PlacementContext context, Replica damaged)
    {
        var (shard, id) = (RepairMoves.WithSoundLeader(damaged), damaged.WorkerId);
        var formerHost = new FormerHost(id, damaged.Worker?.RaftAddress ?? "", WasMember: true, 0);
        var afterRemoval = shard.WithoutCopy(id) with
        {
            Replicas = shard.Replicas.Remove(id),
            LeaderViews = [],
            FormerHosts = FormerHostLedger.Remove(shard, id).FormerHosts.Add(formerHost),
            Move = null,
            RepairedUnixMs = context.State.ClockUnixMs,
        };
        return RepairMoves.HasTarget(context, afterRemoval, MoveKind.FillUp, sourceId: 0);
    }
}
