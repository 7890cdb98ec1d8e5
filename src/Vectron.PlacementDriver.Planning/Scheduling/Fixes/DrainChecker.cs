using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Moves replicas off draining workers. Each replica leaves after its replacement has caught up.</summary>
internal sealed class DrainChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerDraining;

    public override SchedulingKind? FixedBy => SchedulingKind.Drain;

    public override bool HasBacklog => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var replicaCount = worker.Shards.Count - worker.RetiringShards.Count;
        if (!IsDrainingAndNotDown(worker) || replicaCount <= 0)
        {
            return null;
        }

        // A basic worker blocks even a plain removal.
        var shardIds = context.Advice.IsAnyBlockedByBasicWorker(worker.Shards)
            ? worker.Shards
            : worker.Shards.Where(id => NeedsReplacement(context.Snapshot, id, worker));
        var wait = context.Advice.PrependRemedyIfUnmovable(shardIds, "wait until it is empty");
        return CreateViolation(
            Severity.Warning,
            $"{DescribeWorker(worker)} is draining and still holds {Plural.Of(replicaCount, "replica")}",
            worker,
            id => $"keep it running; {wait}. To stop the drain, run " + ShellCommand.Of("worker undrain", id));
    }

    public override IEnumerable<Shard> FindShardsToMove(MovePlanning planning, Worker worker)
    {
        if (!IsDrainingAndNotDown(worker))
        {
            return [];
        }

        return WorkerCopies.GetShards(planning.Snapshot, worker).Where(shard => shard.Replicas.Contains(worker.Id));
    }

    public override Wait? PlanFix(MovePlanning planning, Worker worker, Shard shard)
    {
        if (planning.FindWaitUntilIdleAndLive(shard) is { } wait)
        {
            return wait;
        }

        // The drain waits until a repair has trimmed the surplus replicas.
        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NotIntact, shard);
        }

        var reason = MessageCode.DeciderDraining.With(worker.Id);
        return planning.AddReplicaOrWait(shard, MoveKind.Drain, worker.Id, reason, cause: MoveCause.Drain);
    }

    // A surplus replica is only removed, and so is one whose replacement has already joined.
    private static bool NeedsReplacement(PlacementSnapshot state, ulong shardId, Worker worker)
    {
        if (state.FindShard(shardId) is not { } shard || !shard.Replicas.Contains(worker.Id))
        {
            return false;
        }

        var stayingCount = state.GetReplicas(shard).Count(static replica => replica.Worker is { IsDraining: false });
        return stayingCount < shard.ReplicationFactor;
    }

    // The replicas of a worker that is down are replaced by repairs instead.
    private static bool IsDrainingAndNotDown(Worker worker) => worker is { IsDraining: true, IsDown: false };
}
