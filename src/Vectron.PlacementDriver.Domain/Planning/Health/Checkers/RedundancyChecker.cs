using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Replaces dead replicas, then adds missing replicas. Shards with the fewest live replicas come first.
/// </summary>
/// <remarks>
/// <para>A dead replica is not replaced while another replica of the shard is dead too. So if several are dead, all but
/// one are first removed without a replacement. Then the remaining one is replaced.</para>
/// <para>A silent worker keeps its replica if a new replica might end up without the shard's vectors. The silent
/// worker's disk may still hold a complete copy, and a removed member can never rejoin.</para>
/// </remarks>
internal sealed class RedundancyChecker : ShardChecker
{
    // Two live replicas out of three is the most urgent case. With fewer, the shard has no majority for a repair.
    private const int MostUrgentLiveCount = 2;

    public override string Name => "shards-under-replicated";

    public override bool DegradesCluster => true;

    public override SchedulingKind? FixedBy => SchedulingKind.Repair;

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

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} too few replicas that are live and complete",
        "for details, run 'vectron-pd shards --problems', then 'vectron-pd explain SHARD'");

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        var liveCount = planning.Snapshot.CountLiveReplicas(shard);
        if (!planning.CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        if (liveCount <= shard.Replicas.Length / 2)
        {
            return new Wait(WaitReason.NoMajority, shard);
        }

        if (liveCount < shard.Replicas.Length)
        {
            return PlanRepair(planning, shard, liveCount);
        }

        // If enough replicas are live, the violation is a replica that hangs or may lack vectors. No move fixes that.
        if (liveCount >= shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NeedsOperator, shard);
        }

        if (WouldStopAtTwoVoters(planning, shard))
        {
            return new Wait(WaitReason.SecondVoterAlone, shard);
        }

        var reason = MessageCode.PlanReplicasWanted.With(shard.Id, liveCount, shard.ReplicationFactor);
        return planning.AddReplicaOrWait(shard, MoveKind.FillUp, sourceId: 0, reason);
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var shardsToFillUp = snapshot.MisreplicatedShards
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.Replicas.Length < shard.ReplicationFactor)
            .Where(shard => snapshot.CountLiveReplicas(shard) == shard.Replicas.Length)
            .OrderBy(shard => shard.Replicas.Length);
        return FindShardsToRepair(planning).Concat(shardsToFillUp);
    }

    // Among the replicas that are not live, repairs the first that may be removed. If all of them must be kept, the
    // shard waits for the first one's reason.
    private static Wait? PlanRepair(MovePlanning planning, Shard shard, int liveCount)
    {
        var deadCount = 0;
        ulong? firstRemovableId = null;
        Wait? firstWait = null;
        foreach (var id in shard.Replicas.Sort())
        {
            if (planning.Snapshot.IsLive(shard, id))
            {
                continue;
            }

            var reasonToKeep = FindReasonToKeep(planning, shard, id);
            if (CountsAsDead(reasonToKeep))
            {
                deadCount++;
            }

            if (reasonToKeep is null)
            {
                firstRemovableId ??= id;
            }
            else
            {
                firstWait ??= new Wait(reasonToKeep.Value, shard, id);
            }
        }

        if (firstRemovableId is not { } sourceId)
        {
            return firstWait;
        }

        return RemoveOrReplace(planning, shard, sourceId, liveCount, deadCount);
    }

    // A replica that is kept only for its copy or for a grace period is still dead.
    private static bool CountsAsDead(WaitReason? reasonToKeep) =>
        reasonToKeep is null or WaitReason.CopyKept or WaitReason.GracePeriod;

    private static Wait? RemoveOrReplace(
        MovePlanning planning, Shard shard, ulong sourceId, int liveCount, int deadCount)
    {
        var explanation = MessageCode.PlanDeadReplica.With(sourceId, liveCount, shard.Replicas.Length);
        if (deadCount > 1)
        {
            var reason = MessageCode.PlanMoreDead.With(explanation, deadCount);
            return planning.RemoveReplicaOrWait(shard, MoveKind.Repair, sourceId, reason);
        }

        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            var reason = MessageCode.PlanFewerWanted.With(explanation, shard.ReplicationFactor);
            return planning.RemoveReplicaOrWait(shard, MoveKind.Repair, sourceId, reason);
        }

        return planning.AddReplicaOrWait(shard, MoveKind.Repair, sourceId, explanation);
    }

    private static WaitReason? FindReasonToKeep(MovePlanning planning, Shard shard, ulong workerId)
    {
        if (!planning.Snapshot.IsDead(shard, workerId))
        {
            return WaitReason.NotDeadYet;
        }

        if (planning.IsCutOff(workerId))
        {
            // The worker has only lost contact with the driver, and still serves its shards.
            return WaitReason.CutOff;
        }

        if (!CopyRule.MayReplace(planning.Snapshot, shard, MoveKind.Repair, workerId, target: null))
        {
            return WaitReason.CopyKept;
        }

        var isInGracePeriod = GracePeriod.FindEndUnixMs(planning.Snapshot, shard, workerId) != 0;
        return isInGracePeriod ? WaitReason.GracePeriod : null;
    }

    // A shard with one replica gets a second replica only if there is also a worker for a third. A group of two stops
    // when either member fails, and the survivor cannot remove the failed member.
    private static bool WouldStopAtTwoVoters(MovePlanning planning, Shard shard)
    {
        var needsSecondAndThird = shard is { Replicas.Length: 1, ReplicationFactor: > 2 };
        if (!needsSecondAndThird || planning.Snapshot.FeatureLevel < FeatureLevels.FirstPlacement)
        {
            return false;
        }

        var targets = planning.Context.GetMatchingWorkers(shard).EligibleWorkers
            .Where(worker => planning.Evaluate(worker, shard, MoveKind.FillUp, sourceId: 0) != Verdict.No);
        if (!targets.Any())
        {
            // The shard gets no second replica either. Planning goes on, and reports that there is no target.
            return false;
        }

        var hasTwoReliableTargets = targets.Where(worker => !worker.IsSuspect).Take(2).Count() == 2;
        return !hasTwoReliableTargets;
    }

    // Yields the most urgent shards during the scan, and the others after it. The caller stops enumerating when its
    // plan is full, which saves most of the scan after a zone has failed.
    private static IEnumerable<Shard> FindShardsToRepair(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var lessUrgent = new List<(Shard Shard, int LiveCount)>();
        var failing = snapshot.Workers.Values.Where(worker => worker.IsDown || !RunningReplicas.RunsAllShards(worker));
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. failing]))
        {
            var (liveCount, isRepairable) = ExamineReplicas(snapshot, shard);
            if (isRepairable && liveCount <= MostUrgentLiveCount)
            {
                yield return shard;
            }
            else if (isRepairable)
            {
                lessUrgent.Add((shard, liveCount));
            }
            else if (liveCount < shard.Replicas.Length)
            {
                // The shard cannot be repaired now, but examining it counts towards the cost of the plan.
                planning.Budget.CountStep();
            }
        }

        foreach (var (shard, _) in lessUrgent.OrderBy(item => item.LiveCount))
        {
            yield return shard;
        }
    }

    // A shard is repairable if at least one of its dead replicas may be replaced.
    private static (int LiveCount, bool IsRepairable) ExamineReplicas(PlacementSnapshot snapshot, Shard shard)
    {
        var liveCount = 0;
        var isRepairable = false;
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            var health = replica.Health;
            var isLive = health.Allows(Permission.Vote);
            if (isLive)
            {
                liveCount++;
            }

            var isDead = health.Allows(Permission.Remove);
            if (isDead && !isRepairable)
            {
                isRepairable = CopyRule.MayReplace(snapshot, shard, MoveKind.Repair, replica.WorkerId, target: null);
            }
        }

        return (liveCount, isRepairable);
    }
}
