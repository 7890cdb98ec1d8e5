using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Checks whether workers may stop now. A pure function of one state.</summary>
public static class StopCheck
{
    /// <summary>Forecasts what stopping the workers would do to their shards.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="workerIds">Workers of that state.</param>
    /// <returns>The forecast. The cost of computing it grows with the number of shards on these workers.</returns>
    public static StopForecast Of(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds)
    {
        var context = new PlacementContext(snapshot, isLimited: false);
        ImmutableArray<Worker> others = [.. context.Eligible.Where(worker => !workerIds.Contains(worker.Id))];
        var affected = new SortedSet<ulong>(workerIds.SelectMany(id => snapshot.Workers[id].Shards));
        var (losesQuorum, losesRedundancy, withoutQuorum, cannotRefill, keepsReplicas) = (NewIdList(), NewIdList(), NewIdList(), NewIdList(), NewIdList());
        var (shards, losesQuorumWithMaintenance) = (0, 0);
        foreach (var id in affected)
        {
            if (snapshot.Shards[id] is not { Retiring: false } shard)
            {
                continue;
            }

            shards++;
            var live = CountServing(snapshot, shard, _ => true);
            var liveAfterStop = CountServing(snapshot, shard, member => !workerIds.Contains(member));
            var majority = (shard.MemberCount / 2) + 1;
            var list = live < majority ? withoutQuorum : liveAfterStop < majority ? losesQuorum : liveAfterStop < live ? losesRedundancy : null;
            list?.Add(id);
            var liveOutsideMaintenance = CountServing(snapshot, shard, member => !workerIds.Contains(member) && !snapshot.Workers[member].MayBeStopped);
            losesQuorumWithMaintenance += live >= majority && liveOutsideMaintenance < majority ? 1 : 0;
            if (shard.Replicas.Any(member => workerIds.Contains(member) && CopyRule.IsKeptWhileSilent(snapshot, shard, member)))
            {
                keepsReplicas.Add(id);
            }
            else if (!CanRefill(context, others, shard, workerIds))
            {
                cannotRefill.Add(id);
            }
        }

        var forecast = new StopForecast
        {
            WorkerIds = [.. workerIds],
            Shards = shards,
            LosesQuorum = losesQuorum.ToImmutable(),
            LosesRedundancy = losesRedundancy.ToImmutable(),
            WithoutQuorum = withoutQuorum.ToImmutable(),
            CannotRefill = cannotRefill.ToImmutable(),
            KeepsReplicas = keepsReplicas.ToImmutable(),
            Routed = CountRouted(snapshot, workerIds),
            LosesQuorumWithMaintenance = losesQuorumWithMaintenance,
            Sentences = [],
        };
        return forecast with { Sentences = StopSentences.Of(snapshot, forecast, others) };
    }

    private static int CountRouted(PlacementSnapshot snapshot, ImmutableSortedSet<ulong> workerIds) => workerIds
        .SelectMany(id => WorkerCopies.ShardsOf(snapshot, snapshot.Workers[id]))
        .DistinctBy(shard => shard.Id)
        .Count(shard => workerIds.Any(ShardRouter.RouteOf(snapshot, shard).RoutesTo));

    private static ImmutableArray<ulong>.Builder NewIdList() => ImmutableArray.CreateBuilder<ulong>();

    private static int CountServing(PlacementSnapshot snapshot, Shard shard, Func<ulong, bool> isCounted)
    {
        var serving = shard.LeavingId != 0 && IsServing(shard.LeavingId) && isCounted(shard.LeavingId) ? 1 : 0;
        foreach (var replica in shard.Replicas)
        {
            serving += IsServing(replica) && isCounted(replica) ? 1 : 0;
        }

        return serving;

        bool IsServing(ulong id) => snapshot.IsLive(shard, id);
    }

    private static bool CanRefill(
        PlacementContext context, ImmutableArray<Worker> others, Shard shard, ImmutableSortedSet<ulong> stopping)
    {
        var needed = shard.Replicas.Count(stopping.Contains);
        if (needed == 0)
        {
            return true;
        }

        var source = shard.Replicas.First(stopping.Contains);
        foreach (var other in others)
        {
            var question = new PlacementQuestion(context, other, shard, MoveKind.Repair, source);
            if (DeciderChain.EvaluateShard(question) != Verdict.No && --needed == 0)
            {
                return true;
            }
        }

        return false;
    }
}
