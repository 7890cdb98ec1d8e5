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
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Forecast(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false) { ExcludedWorkerIds = workerIds };
        Shard[] shards = [.. workerIds.SelectMany(id => snapshot.Workers[id].Shards).Distinct().Order().Select(id => snapshot.Shards[id]).Where(shard => !shard.Retiring)];
        var (losingQuorum, losingRedundancy, withoutQuorum, unrepairable, keepingReplicas) = (NewIdList(), NewIdList(), NewIdList(), NewIdList(), NewIdList());
        var losingQuorumWithMaintenanceCount = 0;
        var canReplaceReplicas = CreateReplacementCheck(context, workerIds);
        foreach (var shard in shards)
        {
            var live = CountLiveMembers(snapshot, shard, _ => true);
            var liveAfterStop = CountLiveMembers(snapshot, shard, member => !workerIds.Contains(member));
            var majority = (shard.MemberCount / 2) + 1;
            var category = live < majority ? withoutQuorum : liveAfterStop < majority ? losingQuorum : liveAfterStop < live ? losingRedundancy : null;
            category?.Add(shard.Id);

            // Would the shard lose its quorum if the workers in maintenance stopped too?
            var liveOutsideMaintenance = CountLiveMembers(snapshot, shard, member => !workerIds.Contains(member) && !snapshot.Workers[member].MayBeStoppedForMaintenance);
            losingQuorumWithMaintenanceCount += live >= majority && liveOutsideMaintenance < majority ? 1 : 0;
            if (shard.Replicas.Any(member => workerIds.Contains(member) && CopyRule.IsKeptWhileSilent(snapshot, shard, member)))
            {
                keepingReplicas.Add(shard.Id);
            }
            else if (!canReplaceReplicas(shard))
            {
                unrepairable.Add(shard.Id);
            }
        }

        var forecast = new StopForecast
        {
            WorkerIds = [.. workerIds],
            ShardCount = shards.Length,
            ShardsLosingQuorum = losingQuorum.ToImmutable(),
            ShardsLosingLastCopy = [.. shards.Where(shard => HoldLastCompleteCopies(snapshot, shard, workerIds)).Select(shard => shard.Id)],
            CanDrain = shards.All(shard => shard.Replicas.Where(workerIds.Contains).All(id => CopyRule.MayReplace(snapshot, shard, MoveKind.Drain, id, target: null))),
            ShardsLosingRedundancy = losingRedundancy.ToImmutable(),
            ShardsWithoutQuorum = withoutQuorum.ToImmutable(),
            UnrepairableShards = unrepairable.ToImmutable(),
            ShardsKeepingReplicas = keepingReplicas.ToImmutable(),
            RoutedShardCount = CountRoutedShards(snapshot, workerIds),
            LosingQuorumWithMaintenanceCount = losingQuorumWithMaintenanceCount,
            Sentences = [],
        };
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, context.Eligible) };
    }

    private static bool HoldLastCompleteCopies(PlacementSnapshot snapshot, Shard shard, ImmutableSortedSet<ulong> workerIds) =>
        snapshot.GetReplicas(shard).Where(replica => replica.IsLive && replica.Copy.Allows(Permission.Redundancy)).ToArray() is [_, ..] completeReplicas
        && Array.TrueForAll(completeReplicas, replica => workerIds.Contains(replica.WorkerId));

    private static int CountRoutedShards(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds) => workerIds
        .SelectMany(id => WorkerCopies.GetShards(snapshot, snapshot.Workers[id]))
        .DistinctBy(shard => shard.Id)
        .Count(shard => ShardRouter.GetRoute(snapshot, shard).Targets.Any(worker => workerIds.Contains(worker.Id)));

    private static ImmutableArray<ulong>.Builder NewIdList() => ImmutableArray.CreateBuilder<ulong>();

    private static int CountLiveMembers(PlacementSnapshot snapshot, Shard shard, Func<ulong, bool> isCounted)
    {
        var liveCount = shard.LeavingWorkerId != 0 && IsLive(shard.LeavingWorkerId) && isCounted(shard.LeavingWorkerId) ? 1 : 0;
        foreach (var replica in shard.Replicas)
        {
            liveCount += IsLive(replica) && isCounted(replica) ? 1 : 0;
        }

        return liveCount;

        bool IsLive(ulong id) => snapshot.IsLive(shard, id);
    }

    private static Func<Shard, bool> CreateReplacementCheck(PlacementContext context, ImmutableSortedSet<ulong> stoppingIds)
    {
        var rejectionCount = 0;
        return shard =>
        {
            var sourceIds = shard.Replicas.RemoveAll(id => !stoppingIds.Contains(id));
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
