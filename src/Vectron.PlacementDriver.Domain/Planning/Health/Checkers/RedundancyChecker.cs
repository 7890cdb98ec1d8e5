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
    // A repair needs a live majority, and the smallest majority beside a dead replica is two of three.
    private const int FewestLiveReplicasForRepair = 2;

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
        return tally.Describe() + (notLive.Length == 0 ? "" : $" ({string.Join(", ", notLive)})");
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} too few replicas that are live and complete",
        "for details, run 'vectron-pd shards --problems', then 'vectron-pd explain SHARD'");

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        var liveCount = planning.Snapshot.CountLiveReplicas(shard);
        return !planning.CanPlanMove(shard) ? new Wait(WaitReason.Busy, shard)
            : liveCount <= shard.Replicas.Length / 2 ? new Wait(WaitReason.NoMajority, shard)
            : liveCount < shard.Replicas.Length ? PlanRepair(planning, shard, liveCount)
            : liveCount >= shard.ReplicationFactor ? new Wait(WaitReason.NeedsOperator, shard)
            : WouldStopAtTwoVoters(planning, shard) ? new Wait(WaitReason.SecondVoterAlone, shard)
            : planning.TryAdd(shard, MoveKind.FillUp, 0, MessageCode.PlanReplicasWanted.With(shard.Id, liveCount, shard.ReplicationFactor));
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var missingReplicas = snapshot.MisreplicatedShards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.Replicas.Length < shard.ReplicationFactor && snapshot.CountLiveReplicas(shard) == shard.Replicas.Length);
        return FindShardsToRepair(planning).Concat(missingReplicas.OrderBy(shard => shard.Replicas.Length));
    }

    // Two voters stop when either fails, and the survivor cannot remove the other. Without any target, TryAdd says why.
    private static bool WouldStopAtTwoVoters(MovePlanning planning, Shard shard)
    {
        if (shard is not { Replicas.Length: 1, ReplicationFactor: > 2 } || planning.Snapshot.FeatureLevel < FeatureLevels.FirstPlacement)
        {
            return false;
        }

        var targets = planning.Context.GetMatchingWorkers(shard).EligibleWorkers
            .Where(worker => planning.Evaluate(worker, shard, MoveKind.FillUp, 0) != Verdict.No);
        return targets.Any() && targets.Where(worker => !worker.IsSuspect).Take(2).Count() < 2;
    }

    // After a zone has failed, most shards need a repair. The most urgent ones are returned during the scan, so that
    // the scan ends when the plan is full.
    private static IEnumerable<Shard> FindShardsToRepair(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var lessUrgent = new List<(Shard Shard, int LiveCount)>();
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. snapshot.Workers.Values.Where(worker => worker.IsDown || !RunningReplicas.RunsAllShards(worker))]))
        {
            var (liveCount, isRepairable) = (0, false);
            foreach (var replica in snapshot.GetReplicas(shard))
            {
                var health = replica.Health;
                liveCount += health.Allows(Permission.Vote) ? 1 : 0;
                isRepairable = isRepairable || (health.Allows(Permission.Remove) && CopyRule.MayReplace(snapshot, shard, MoveKind.Repair, replica.WorkerId, target: null));
            }

            if (isRepairable && liveCount <= FewestLiveReplicasForRepair)
            {
                yield return shard;
            }
            else if (isRepairable)
            {
                lessUrgent.Add((shard, liveCount));
            }
            else if (liveCount < shard.Replicas.Length)
            {
                planning.Budget.CountStep();
            }
        }

        foreach (var (shard, _) in lessUrgent.OrderBy(item => item.LiveCount))
        {
            yield return shard;
        }
    }

    private static Wait? PlanRepair(MovePlanning planning, Shard shard, int liveCount)
    {
        var (deadCount, sourceId, wait) = (0, 0UL, (Wait?)null);
        foreach (var id in shard.Replicas.Sort())
        {
            if (!planning.Snapshot.IsLive(shard, id))
            {
                var reason = FindReasonToKeep(planning, shard, id);
                deadCount += reason is WaitReason.NotDeadYet or WaitReason.CutOff ? 0 : 1;
                sourceId = sourceId == 0 && reason is null ? id : sourceId;
                wait ??= reason is null ? null : new Wait(reason.Value, shard, id);
            }
        }

        var explanation = MessageCode.PlanDeadReplica.With(sourceId, liveCount, shard.Replicas.Length);
        // Remove the dead replica without replacing it if other replicas are dead too, or if the shard has more
        // replicas than its replication factor.
        return sourceId == 0 ? wait
            : deadCount > 1 ? planning.TryRemove(shard, MoveKind.Repair, sourceId, MessageCode.PlanMoreDead.With(explanation, deadCount))
            : shard.Replicas.Length > shard.ReplicationFactor
                ? planning.TryRemove(shard, MoveKind.Repair, sourceId, MessageCode.PlanFewerWanted.With(explanation, shard.ReplicationFactor))
            : planning.TryAdd(shard, MoveKind.Repair, sourceId, explanation);
    }

    private static WaitReason? FindReasonToKeep(MovePlanning planning, Shard shard, ulong workerId) =>
        !planning.Snapshot.IsDead(shard, workerId) ? WaitReason.NotDeadYet
        : planning.IsCutOff(workerId) ? WaitReason.CutOff
        : !CopyRule.MayReplace(planning.Snapshot, shard, MoveKind.Repair, workerId, target: null) ? WaitReason.CopyKept
        : GracePeriod.FindEndUnixMs(planning.Snapshot, shard, workerId) != 0 ? WaitReason.GracePeriod
        : null;
}
