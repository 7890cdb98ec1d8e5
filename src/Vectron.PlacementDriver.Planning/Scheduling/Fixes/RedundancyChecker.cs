using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>
/// Replaces dead replicas, then adds missing replicas. Shards with the fewest live replicas come first.
/// </summary>
internal sealed class RedundancyChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsUnderReplicated;

    public override bool DegradesCluster => true;

    public override SchedulingKind? FixedBy => SchedulingKind.Repair;

    public override bool HasBacklog => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => tally.Health != ShardHealth.Full;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally)
    {
        var shard = tally.Shard;
        string[] notLive =
        [
            .. snapshot.GetReplicas(shard)
                .Where(replica => replica.Health != ReplicaHealth.Live)
                .Select(replica => InvariantText.Of($"{HealthNames.Of(replica.Health)} on worker {replica.WorkerId}")),
        ];
        var details = notLive.Length == 0 ? "" : $" ({string.Join(", ", notLive)})";
        return tally.Describe() + details;
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => ShardsHave(
        Severity.Warning,
        shardIds,
        "too few replicas that are live and complete",
        "for details, run " + ShellCommand.Of("shards --problems") + ", then "
            + ShellCommand.Template("explain SHARD"));

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        var liveCount = planning.Snapshot.CountLiveReplicas(shard);
        if (!planning.CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        if (!planning.Snapshot.HasLiveMajority(shard))
        {
            return new Wait(WaitReason.NoMajority, shard);
        }

        if (liveCount < shard.Replicas.Length)
        {
            return ShardRepair.Plan(planning, shard, liveCount);
        }

        // All replicas are live. If there are enough, one of them hangs or may lack vectors.
        if (liveCount >= shard.ReplicationFactor)
        {
            return planning.Health.Repairs.IsRepairDue(shard)
                ? new Wait(WaitReason.Repair, shard) { Obstacle = DescribeRepair(shard) }
                : new Wait(WaitReason.NeedsOperator, shard);
        }

        if (LacksWorkerOnlyForThirdReplica(planning, shard))
        {
            return new Wait(WaitReason.NoWorkerForThirdReplica, shard);
        }

        var reason = MessageCode.PlanReplicasWanted.With(shard.Id, liveCount, shard.ReplicationFactor);
        return planning.AddReplicaOrWait(shard, MoveKind.FillUp, sourceId: 0, reason, cause: MoveCause.MissingReplica);
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var shardsToFillUp = snapshot.MisreplicatedShards
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.Replicas.Length < shard.ReplicationFactor)
            .Where(shard => snapshot.CountLiveReplicas(shard) == shard.Replicas.Length)
            .OrderBy(shard => shard.Replicas.Length);
        return RepairableShards.FindByUrgency(planning).Concat(shardsToFillUp);
    }

    private static string DescribeRepair(Shard shard) =>
        InvariantText.Of($"the driver replaces the damaged copy on worker {RepairConsent.FindDamagedId(shard)}");

    // A shard with one replica gets a second replica only if there is also a worker for a third. A group of two fails
    // when either member fails, and the survivor cannot remove the failed member.
    private static bool LacksWorkerOnlyForThirdReplica(MovePlanning planning, Shard shard)
    {
        var needsSecondAndThird = shard is { Replicas.Length: 1, ReplicationFactor: > 2 };
        if (!needsSecondAndThird)
        {
            return false;
        }

        var targets = planning.Context.GetMatchingWorkers(shard).EligibleWorkers
            .Where(worker => planning.Evaluate(worker, shard, MoveKind.FillUp, sourceId: 0) != Verdict.No);
        if (!targets.Any())
        {
            // There is no worker for the second replica either. AddReplicaOrWait reports that.
            return false;
        }

        // A suspect worker has probably crashed, so the shard must not count on it.
        var reliableTargets = targets.Where(worker => !worker.IsSuspect);
        return reliableTargets.Take(2).Count() < 2;
    }
}
