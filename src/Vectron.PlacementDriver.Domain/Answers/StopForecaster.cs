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
    /// <summary>Forecasts what stopping the workers would do to their shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="workerIds">The ids of the workers to stop. They must exist in the state.</param>
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Forecast(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds)
    {
        var context = new PlacementContext(snapshot, enforcesMoveLimits: false);
        ImmutableArray<Worker> otherWorkers = [.. context.Eligible.Where(worker => !workerIds.Contains(worker.Id))];
        var affectedShardIds = new SortedSet<ulong>(workerIds.SelectMany(id => snapshot.Workers[id].Shards));
        var (losingQuorum, losingRedundancy, withoutQuorum, unrepairable, keepingReplicas) = (NewIdList(), NewIdList(), NewIdList(), NewIdList(), NewIdList());
        var (shardCount, losingQuorumWithMaintenanceCount) = (0, 0);
        foreach (var id in affectedShardIds)
        {
            if (snapshot.Shards[id] is not { Retiring: false } shard)
            {
                continue;
            }

            shardCount++;
            var live = CountLiveMembers(snapshot, shard, _ => true);
            var liveAfterStop = CountLiveMembers(snapshot, shard, member => !workerIds.Contains(member));
            var majority = (shard.MemberCount / 2) + 1;
            var category = live < majority ? withoutQuorum : liveAfterStop < majority ? losingQuorum : liveAfterStop < live ? losingRedundancy : null;
            category?.Add(id);

            // Would the shard lose its quorum if the workers in maintenance stopped too?
            var liveOutsideMaintenance = CountLiveMembers(snapshot, shard, member => !workerIds.Contains(member) && !snapshot.Workers[member].MayBeStoppedForMaintenance);
            losingQuorumWithMaintenanceCount += live >= majority && liveOutsideMaintenance < majority ? 1 : 0;
            if (shard.Replicas.Any(member => workerIds.Contains(member) && CopyRule.IsKeptWhileSilent(snapshot, shard, member)))
            {
                keepingReplicas.Add(id);
            }
            else if (!CanReplaceReplicas(context, otherWorkers, shard, workerIds))
            {
                unrepairable.Add(id);
            }
        }

        var forecast = new StopForecast
        {
            WorkerIds = [.. workerIds],
            ShardCount = shardCount,
            ShardsLosingQuorum = losingQuorum.ToImmutable(),
            ShardsLosingRedundancy = losingRedundancy.ToImmutable(),
            ShardsWithoutQuorum = withoutQuorum.ToImmutable(),
            UnrepairableShards = unrepairable.ToImmutable(),
            ShardsKeepingReplicas = keepingReplicas.ToImmutable(),
            RoutedShardCount = CountRoutedShards(snapshot, workerIds),
            LosingQuorumWithMaintenanceCount = losingQuorumWithMaintenanceCount,
            Sentences = [],
        };
        return forecast with { Sentences = StopForecastDescriber.Describe(snapshot, forecast, otherWorkers) };
    }

    private static int CountRoutedShards(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds) => workerIds
        .SelectMany(id => WorkerCopies.GetShards(snapshot, snapshot.Workers[id]))
        .DistinctBy(shard => shard.Id)
        .Count(shard => workerIds.Any(ShardRouter.GetRoute(snapshot, shard).RoutesTo));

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

    private static bool CanReplaceReplicas(
        PlacementContext context, ImmutableArray<Worker> otherWorkers, Shard shard, ImmutableSortedSet<ulong> stoppingIds)
    {
        var needed = shard.Replicas.Count(stoppingIds.Contains);
        if (needed == 0)
        {
            return true;
        }

        var source = shard.Replicas.First(stoppingIds.Contains);
        foreach (var other in otherWorkers)
        {
            var request = new PlacementRequest(context, other, shard, MoveKind.Repair, source);
            if (DeciderChain.EvaluateShard(request) != Verdict.No && --needed == 0)
            {
                return true;
            }
        }

        return false;
    }
}
