using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Checks whether workers can be stopped safely now. The result depends only on the snapshot.</summary>
public static class StopForecaster
{
    // After this many rejected targets, only a few workers are tried for each further shard.
    private const int MaxRejections = 100_000;
    private const int SampleSize = 4;

    /// <summary>Forecasts what stopping the workers would do to their shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="workerIds">The ids of the workers to stop. They must exist in the state.</param>
    /// <param name="cancellationToken">Stops the forecast.</param>
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Forecast(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds, CancellationToken cancellationToken = default)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false) { ExcludedWorkerIds = workerIds };
        var stopping = new IdDictionary<Worker>().SetItems(workerIds.Select(id => KeyValuePair.Create(id, snapshot.Workers[id])));
        var (losingQuorum, losingLastCopy, losingRedundancy, withoutQuorum) = (NewIdList(), NewIdList(), NewIdList(), NewIdList());
        var (unrepairable, keepingReplicas) = (NewIdList(), NewIdList());
        var (shardCount, routedCount, losingQuorumWithMaintenanceCount, canDrain) = (0, 0, 0, true);
        var canReplaceReplicas = CreateReplacementCheck(context);
        var isStopping = stopping.ContainsKey;
        Func<Worker, bool> isStoppingWorker = worker => isStopping(worker.Id);
        Predicate<ulong> keepsRunning = id => !isStopping(id);

        // A zone may hold a replica of every shard, so one pass answers all questions.
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. stopping.Values]))
        {
            cancellationToken.ThrowIfCancellationRequested();
            routedCount += HealthContext.ShouldCheck(shard) && ShardRouter.GetRoute(snapshot, shard).Targets.Any(isStoppingWorker) ? 1 : 0;
            if (shard.Retiring || !shard.Hosts.Any(isStopping))
            {
                continue;
            }

            var (live, liveAfterStop, liveOutsideMaintenance) = CountLiveMembers(snapshot, shard, stopping);
            var majority = (shard.MemberCount / 2) + 1;
            var sourceIds = shard.Replicas.RemoveAll(keepsRunning);
            shardCount++;
            (live < majority ? withoutQuorum : liveAfterStop < majority ? losingQuorum : liveAfterStop < live ? losingRedundancy : null)?.Add(shard.Id);
            (HoldLastCompleteCopies(snapshot, shard, stopping) ? losingLastCopy : null)?.Add(shard.Id);
            (sourceIds.Any(id => CopyRule.IsKeptWhileSilent(snapshot, shard, id)) ? keepingReplicas : canReplaceReplicas(shard, sourceIds) ? null : unrepairable)?.Add(shard.Id);
            losingQuorumWithMaintenanceCount += live >= majority && liveOutsideMaintenance < majority ? 1 : 0;
            canDrain = canDrain && sourceIds.All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null));
        }

        var forecast = new StopForecast
        {
            WorkerIds = [.. workerIds],
            ShardCount = shardCount,
            ShardsLosingQuorum = losingQuorum.ToImmutable(),
            ShardsLosingLastCopy = losingLastCopy.ToImmutable(),
            CanDrain = canDrain,
            ShardsLosingRedundancy = losingRedundancy.ToImmutable(),
            ShardsWithoutQuorum = withoutQuorum.ToImmutable(),
            UnrepairableShards = unrepairable.ToImmutable(),
            ShardsKeepingReplicas = keepingReplicas.ToImmutable(),
            RoutedShardCount = routedCount,
            LosingQuorumWithMaintenanceCount = losingQuorumWithMaintenanceCount,
            Sentences = [],
        };
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, context.Eligible) };
    }

    private static bool HoldLastCompleteCopies(PlacementSnapshot snapshot, Shard shard, IdDictionary<Worker> stopping)
    {
        var (completeCount, stoppingCount) = (0, 0);
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            if (replica.IsLive && replica.Copy.Allows(Permission.Redundancy))
            {
                completeCount++;
                stoppingCount += stopping.ContainsKey(replica.WorkerId) ? 1 : 0;
            }
        }

        return completeCount > 0 && stoppingCount == completeCount;
    }

    private static ImmutableArray<ulong>.Builder NewIdList() => ImmutableArray.CreateBuilder<ulong>();

    // The last count assumes that the workers in maintenance stop too.
    private static (int Now, int AfterStop, int OutsideMaintenance) CountLiveMembers(PlacementSnapshot snapshot, Shard shard, IdDictionary<Worker> stopping)
    {
        var (now, afterStop, outsideMaintenance) = (0, 0, 0);
        foreach (var id in shard.LeavingWorkerId == 0 ? shard.Replicas : shard.Hosts)
        {
            if (snapshot.IsLive(shard, id))
            {
                now++;
                afterStop += stopping.ContainsKey(id) ? 0 : 1;
                outsideMaintenance += stopping.ContainsKey(id) || snapshot.Workers[id].MayBeStoppedForMaintenance ? 0 : 1;
            }
        }

        return (now, afterStop, outsideMaintenance);
    }

    private static Func<Shard, ImmutableArray<ulong>, bool> CreateReplacementCheck(PlacementContext context)
    {
        var rejectionCount = 0;
        return (shard, sourceIds) =>
        {
            var targets = context.GetMatchingWorkers(shard).EligibleWorkers;
            var needed = sourceIds.Length;
            for (var i = 0; needed > 0 && i < targets.Length && (rejectionCount < MaxRejections || i < shard.Replicas.Length + SampleSize); i++)
            {
                var isRejected = DeciderChain.EvaluateShard(new PlacementRequest(context, targets[i], shard, MoveKind.Repair, sourceIds[0])) == Verdict.No;
                (needed, rejectionCount) = isRejected ? (needed, rejectionCount + 1) : (needed - 1, rejectionCount);
            }

            return needed == 0;
        };
    }
}
