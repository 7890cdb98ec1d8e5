using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports collections of which one worker holds much more than its share, while another could take a replica.</summary>
internal sealed class CollectionSpreadChecker : ClusterChecker
{
    private const int TolerancePercent = 10;
    private const int MaxPairsToTry = 1_000;

    public override string Name => "collection-spread";

    /// <summary>Finds the lopsided collections, each with its fullest worker and a worker that could take a replica.</summary>
    public static IEnumerable<(Collection Collection, Worker Fullest, Worker Emptier)> FindLopsided(HealthContext context)
    {
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            var spread = context.GetSpread(collection.Name);
            var workers = context.GetMatchingWorkers(collection.Placement).Eligible;
            var (workerId, _) = spread.FindHoldersWithExcess(2)
                .Where(holder => holder.Excess * 100 > spread.GetShare(holder.WorkerId) * TolerancePercent)
                .Where(holder => workers.Contains(holder.WorkerId))
                .DefaultIfEmpty().MaxBy(holder => holder.Excess);
            if (context.Snapshot.FindWorker(workerId) is not { } fullest)
            {
                continue;
            }

            if (FindEmptierWorker(context, collection, fullest) is { } emptier)
            {
                yield return (collection, fullest, emptier);
            }
        }
    }

    // The shared context also counts the moves that other findings have planned for their outlook, but they may never start.
    public override IEnumerable<Violation> Check(HealthContext context) => Describe(context.WithoutPlannedMoves());

    private static IEnumerable<Violation> Describe(HealthContext context)
    {
        foreach (var (collection, fullest, emptier) in FindLopsided(context))
        {
            var spread = context.GetSpread(collection.Name);
            yield return new Violation(
                Severity.Warning,
                InvariantText.Of($"collection {QuotedText.Of(collection.Name)} is lopsided: worker {fullest.Id} holds {spread.GetCount(fullest.Id)} of its replicas ")
                    + InvariantText.Of($"although its share is {spread.GetShare(fullest.Id)}, and worker {emptier.Id} holds {spread.GetCount(emptier.Id)}"),
                context.Advice.ForMoves(
                    collection.Routes.ShardIds,
                    "run 'vectron-pd rebalance', which evens this out or says why no replica can move"));
        }
    }

    // Zones and racks come before shares, so a worker counts only if a move to it would keep the shard's spread.
    // An awaited newcomer does not count, because the advice to rebalance would use it up.
    private static Worker? FindEmptierWorker(HealthContext context, Collection collection, Worker fullest)
    {
        var (snapshot, spread) = (context.Snapshot, context.GetSpread(collection.Name));
        var shards = context.GetShards(collection).Where(shard => shard.Replicas.Contains(fullest.Id)).ToArray();
        var maxExcess = spread.GetExcess(fullest.Id) - 2;
        return context.GetMatchingWorkers(collection.Placement).Eligible.Workers
            .Where(worker => spread.GetExcess(worker.Id) <= maxExcess)
            .SelectMany(_ => shards, (worker, shard) => (Worker: worker, Shard: shard))
            .Take(MaxPairsToTry)
            .FirstOrDefault(pair => CanTake(pair.Worker, pair.Shard))
            .Worker;

        bool CanTake(Worker worker, Shard shard) =>
            !shard.IsHost(worker.Id)
            && !NewcomerWait.Holds(snapshot, context.GetMatchingWorkers(shard), shard, worker)
            && CountNeighbours(worker, shard).CompareTo(CountNeighbours(fullest, shard)) <= 0;

        (int InZone, int InRack) CountNeighbours(Worker worker, Shard shard) =>
            Topology.CountNeighbours(snapshot, shard, worker.Location, fullest.Id);
    }
}
