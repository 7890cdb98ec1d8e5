using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Replaces the damaged copies that the driver may give up unasked, or that an operator has named.</summary>
internal sealed class CopyRepairChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CopiesRepairing;

    public override SchedulingKind? FixedBy => SchedulingKind.CopyRepair;

    // A request is reported even if it cannot go on, so that it is not forgotten.
    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        RepairConsent.IsRequested(tally.Shard) || context.Repairs.IsRepairDue(tally.Shard);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        InvariantText.Of($"repair of the copy on worker {RepairConsent.FindDamagedId(tally.Shard)}");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var shards = shardIds.Select(id => context.Snapshot.Shards[id]).ToArray();
        var workerIds = new SortedSet<ulong>(shards.Select(RepairConsent.FindDamagedId));
        var problem = $"the driver is replacing the damaged {(shards.Length == 1 ? "copy" : "copies")} "
            + $"of {Wording.FormatShards(shardIds)} on {Wording.FormatWorkers(workerIds)}";
        var advice = "run " + ShellCommand.Of("moves") + " to follow that. To start no further repair, "
            + "run " + ShellCommand.Of("scheduling pause copy-repair");
        return new Violation(Severity.Warning, problem, advice);
    }

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        if (!planning.CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        // A trim removes the damaged copy of a shard that already has a replica too many.
        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NotIntact, shard);
        }

        var damaged = RepairOutlook.FindDamaged(planning.Snapshot, shard)!.Value;
        var removesFirst = RepairMoves.MustRemoveFirst(planning.Context, damaged);
        var obstacle = RepairMoves.FindObstacleToStart(planning.Context, damaged, hasTarget: !removesFirst);
        if (obstacle is null && removesFirst && !planning.IsForecast)
        {
            obstacle = RemovalFirst.FindReachedLimit(shard, planning.Context.InFlight.WeakenedShards);
        }

        if (obstacle is not null)
        {
            return new Wait(WaitReason.Repair, shard, damaged.WorkerId) { Obstacle = obstacle.ToAdvice() };
        }

        var reason = MessageCode.PlanDamagedCopy.With(damaged.WorkerId, shard.Id);
        return removesFirst
            ? planning.RemoveReplicaOrWait(shard, MoveKind.CopyRepair, damaged.WorkerId, reason)
            : planning.AddReplicaOrWait(shard, MoveKind.CopyRepair, damaged.WorkerId, reason);
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning) => planning.Snapshot.DamagedShards
        .Select(id => planning.Snapshot.Shards[id])
        .Where(shard => !shard.IsMoving && planning.Health.Repairs.IsRepairDue(shard));
}
