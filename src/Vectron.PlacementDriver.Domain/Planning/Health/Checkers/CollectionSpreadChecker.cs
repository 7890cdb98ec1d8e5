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
    // A worker's excess is the number of replicas that it holds beyond its share. A collection is lopsided only if an
    // excess is at least MinExcess, and also more than TolerancePercent of the share.
    private const int MinExcess = 2;
    private const int TolerancePercent = 10;

    // A move between two workers whose excesses differ by only one would just swap the excesses.
    private const int MinExcessGap = 2;
    private const int MaxPairsToTry = 1_000;

    public override string Name => "collection-spread";

    /// <summary>Finds the lopsided collections, each with its fullest worker and a worker that could take a replica.</summary>
    public static IEnumerable<(Collection Collection, Worker Fullest, Worker Emptier)> FindLopsided(HealthContext context)
    {
        foreach (var collection in context.Snapshot.Collections.Values)
        {
            var spread = context.GetSpread(collection.Name);
            var workers = context.GetMatchingWorkers(collection.Placement).Eligible;

            // The id is 0, which names no worker, if no eligible worker holds too many replicas.
            var (workerId, _) = spread.FindHoldersWithExcess(MinExcess)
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

    // Other checkers add trial moves to the shared context to predict what the driver will do. Those moves may never
    // start, so this check ignores them.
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

    // Finds a worker that could take a replica without worsening the shard's spread over zones and racks. Skips a new
    // worker that balancing keeps as a shard's last spare worker (see NewcomerWait), because the advised rebalance
    // would leave that shard without a spare worker.
    private static Worker? FindEmptierWorker(HealthContext context, Collection collection, Worker fullest)
    {
        var (snapshot, spread) = (context.Snapshot, context.GetSpread(collection.Name));
        var shards = context.GetShards(collection).Where(shard => shard.Replicas.Contains(fullest.Id)).ToArray();
        var maxExcess = spread.GetExcess(fullest.Id) - MinExcessGap;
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
