using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>
/// Moves replicas off workers whose disk is above the high-water mark, until the expected usage is below that mark.
/// It stops if the replicas that have left freed no space.
/// </summary>
/// <remarks>These are balancing moves, so their targets must stay a margin below the high-water mark (see
/// <see cref="DiskSpaceDecider"/>), and they never put too many of a shard's replicas in one zone or rack.</remarks>
internal sealed class DiskChecker : WorkerChecker
{
    private const int CriticalMilliPercent = 95_000;

    // One replica may have been empty, and a few small ones may free less than new writes take.
    private const int MinReplicasToJudge = 2;
    private const int MinMilliPercentToJudge = 5_000;

    // A store frees the space of deleted keys only when it compacts its files.
    private const long CompactionMs = 300_000;

    public override CheckDefinition Definition => Checks.WorkerDiskFull;

    public override SchedulingKind? FixedBy => SchedulingKind.Rebalance;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (!IsAboveHighWaterMark(context.Snapshot, worker))
        {
            return null;
        }

        var percent = worker.Load.DiskMilliPercent / 1000;
        var problem = InvariantText.Of($"the disk of {DescribeWorker(worker)} is {percent}% full");
        var isCritical = worker.Load.DiskMilliPercent >= CriticalMilliPercent;
        if (FindFutileRelief(worker) is { } relief)
        {
            return DescribeFutileMoves(context.Snapshot, problem, relief) with { DegradesCluster = isCritical };
        }

        var advice = worker.Location.Zone is ""
            ? "add workers and rebalance"
            : $"add workers and rebalance (they may have to be in zone {QuotedText.Of(worker.Location.Zone)})";
        return new Violation(
            Severity.Warning,
            $"{problem}, so it gets no new replicas",
            "give this worker a larger disk, or "
                + context.Advice.ForNewWorkers(worker.Shards, advice),
            DegradesCluster: isCritical);
    }

    public override IEnumerable<Shard> FindShardsToMove(MovePlanning planning, Worker worker)
    {
        var isInService = worker is { IsServing: true, IsSearchOnly: false, IsDraining: false, IsInMaintenance: false };
        if (!IsAboveHighWaterMark(planning.Snapshot, worker) || !isInService || FindFutileRelief(worker) is not null)
        {
            return [];
        }

        // Large replicas are preferred, so that fewer have to move. Their sizes are calculated from vector counts.
        var preferredFirst = ListMovableShards(planning, worker)
            .OrderByDescending(shard => SpareWorkerDecider.HasSpareAfterMove(planning.Context, shard))
            .ThenByDescending(shard => ReplicaSize.GetHighestBytes(planning.Snapshot, shard))
            .ThenByDescending(shard => IsFollower(worker, shard));
        return TakeUntilDiskHasRoom(planning, worker, preferredFirst);
    }

    public override Wait? PlanFix(MovePlanning planning, Worker worker, Shard shard)
    {
        if (planning.FindWaitAndCountThrottled(shard) is { } wait)
        {
            return wait;
        }

        var percent = worker.Load.DiskMilliPercent / 1000;
        var reason = MessageCode.PlanFullDisk.With(worker.Id, percent);
        return planning.AddReplicaOrWait(shard, MoveKind.Rebalance, worker.Id, reason, cause: MoveCause.FullDisk);
    }

    private static bool IsAboveHighWaterMark(PlacementSnapshot snapshot, Worker worker) =>
        !worker.IsDown && worker.Load.DiskMilliPercent >= snapshot.Settings.DiskHighWaterMilliPercent;

    // Returns null unless so many replicas have left that the disk should be emptier.
    private static DiskRelief? FindFutileRelief(Worker worker) =>
        worker.DiskRelief is { Replicas: >= MinReplicasToJudge, ExpectedMilliPercent: >= MinMilliPercentToJudge } relief
            ? relief
            : null;

    private static Violation DescribeFutileMoves(PlacementSnapshot snapshot, string problem, DiskRelief relief)
    {
        var replicas = Plural.Of(relief.Replicas, "replica");
        var mayStillCompact = snapshot.ClockUnixMs - relief.UnixMs < CompactionMs;
        if (mayStillCompact)
        {
            return new Violation(
                Severity.Warning,
                $"{problem}, and the driver waits for it to free the space of {replicas} before it moves more",
                "wait a few minutes, or give this worker a larger disk");
        }

        return new Violation(
            Severity.Warning,
            $"{problem}, and moving {replicas} off it freed no space, so the driver moves no more",
            "give this worker a larger disk, or delete other files from it. If it keeps the keys of the shards that it "
                + "drops, restart it with a build that deletes them; the driver then tries again");
    }

    // A worker ignores an empty list, and so never frees its last shard. That must not be a large one.
    // So the smallest stays, unless it frees enough by itself.
    private static IEnumerable<Shard> ListMovableShards(MovePlanning planning, Worker worker)
    {
        Shard[] shards = [.. WorkerCopies.GetShards(planning.Snapshot, worker)];
        var sizes = Array.ConvertAll(shards, shard => ReplicaSize.GetHighestBytes(planning.Snapshot, shard));
        if (!sizes.Distinct().Skip(1).Any())
        {
            return shards;
        }

        var smallest = shards[Array.IndexOf(sizes, sizes.Min())];
        var freed = planning.Context.InFlight.Disks.GetMilliPercent(worker, smallest);
        return worker.Load.DiskMilliPercent - freed < planning.Snapshot.Settings.DiskHighWaterMilliPercent
            ? shards
            : shards.Where(shard => shard.Id != smallest.Id);
    }

    private static bool IsFollower(Worker worker, Shard shard) => shard.LeaderId != worker.Id;

    private static IEnumerable<Shard> TakeUntilDiskHasRoom(
        MovePlanning planning, Worker worker, IEnumerable<Shard> shards)
    {
        var snapshot = planning.Snapshot;
        var disks = planning.Context.InFlight.Disks;

        // The reported usage may still include recently removed replicas.
        var leaving = worker.MovingShards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.Move?.SourceId == worker.Id && !IsStuck(snapshot, shard))
            .Concat(planning.Health.GetRecentlyRemovedShards(worker.Id));
        var expected = worker.Load.DiskMilliPercent - leaving.Sum(shard => disks.GetMilliPercent(worker, shard));
        foreach (var shard in shards)
        {
            expected -= IsPlannedToLeave(shard) ? disks.GetMilliPercent(worker, shard) : 0;
            if (expected < snapshot.Settings.DiskHighWaterMilliPercent)
            {
                yield break;
            }

            if (!planning.IsPlanned(shard))
            {
                // The caller now plans this shard's move, if it can.
                yield return shard;
                expected -= IsPlannedToLeave(shard) ? disks.GetMilliPercent(worker, shard) : 0;
            }
        }

        bool IsPlannedToLeave(Shard shard) =>
            planning.IsPlanned(shard)
            && planning.Moves.FindLast(move => move.ShardId == shard.Id)!.SourceId == worker.Id;
    }

    // Such a move frees no space until its shard has a majority again, which may never happen.
    private static bool IsStuck(PlacementSnapshot snapshot, Shard shard) =>
        StalledMoves.IsStalled(snapshot, shard.Move!) && !ShardTally.Of(snapshot, shard).HasLiveMajority;
}
