using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports collections of which one worker holds much more than its share, while another could take a replica.</summary>
internal sealed class CollectionSpreadChecker : ClusterChecker
{
    // A worker's excess is the number of replicas that it holds beyond its share. The worker is overloaded if its
    // excess reaches MinExcess and is more than TolerancePercent of the share: 56 replicas for a share of 50.
    private const int MinExcess = 2;
    private const int TolerancePercent = 10;

    // A move between two workers whose excesses differ by only one would just swap the excesses.
    private const int MinExcessGap = 2;

    // The search for an emptier worker gives up after this many pairs of a worker and a shard.
    private const int MaxPairsToTry = 1_000;

    public override CheckDefinition Definition => Checks.CollectionSpread;

    /// <summary>Finds the lopsided collections, each with its fullest worker and a worker that could take a replica.</summary>
    public static IEnumerable<(Collection Collection, Worker Fullest, Worker Emptier)> FindLopsided(
        HealthContext context, IEnumerable<Collection> collections)
    {
        foreach (var collection in collections)
        {
            if (FindFullestOverloadedWorker(context, collection) is not { } fullest)
            {
                continue;
            }

            if (FindEmptierWorker(context, collection, fullest) is { } emptier)
            {
                yield return (collection, fullest, emptier);
            }
        }
    }

    public override IEnumerable<Violation> Check(HealthContext context)
    {
        // Other checkers add trial moves to the shared context to predict what the driver will do. Those moves may
        // never start, so this check ignores them.
        var current = context.WithoutPlannedMoves();
        return FindLopsided(current, current.Snapshot.Collections.Values)
            .Select(found => Describe(current, found.Collection, found.Fullest, found.Emptier));
    }

    private static Worker? FindFullestOverloadedWorker(HealthContext context, Collection collection)
    {
        // A worker holds at most one replica of each shard.
        if (collection.Routes.ShardIds.Length < MinExcess)
        {
            return null;
        }

        var spread = context.GetSpread(collection.Name);
        var workers = context.GetMatchingWorkers(collection.Placement);
        Worker? fullest = null;
        var highestExcess = int.MinValue;
        foreach (var (workerId, excess) in spread.FindHoldersWithExcess(MinExcess))
        {
            var exceedsTolerance = excess * 100 > spread.GetShare(workerId) * TolerancePercent;
            if (exceedsTolerance && workers.Eligible.Contains(workerId) && excess > highestExcess)
            {
                fullest = context.Snapshot.FindWorker(workerId);
                highestExcess = excess;
            }
        }

        return fullest;
    }

    private static Worker? FindEmptierWorker(HealthContext context, Collection collection, Worker fullest)
    {
        var spread = context.GetSpread(collection.Name);
        var shards = context.GetShards(collection).Where(shard => shard.Replicas.Contains(fullest.Id)).ToArray();
        var maxExcess = spread.GetExcess(fullest.Id) - MinExcessGap;
        var emptierWorkers = context.GetMatchingWorkers(collection.Placement).Eligible.Workers
            .Where(worker => spread.GetExcess(worker.Id) <= maxExcess);
        var triedPairs = 0;
        foreach (var worker in emptierWorkers)
        {
            foreach (var shard in shards)
            {
                if (CanMove(context, shard, source: fullest, target: worker))
                {
                    return worker;
                }

                triedPairs++;
                if (triedPairs == MaxPairsToTry)
                {
                    return null;
                }
            }
        }

        return null;
    }

    private static bool CanMove(HealthContext context, Shard shard, Worker source, Worker target)
    {
        if (shard.IsHost(target.Id))
        {
            return false;
        }

        // Balancing deliberately waits before it uses a new worker that is the shard's last spare worker. Such a move
        // does not count, because this checker would advise 'vectron-pd rebalance', which ends that wait.
        if (NewWorkerWait.DelaysMove(context.Snapshot, context.GetMatchingWorkers(shard), shard, target))
        {
            return false;
        }

        // The move must not worsen the shard's spread.
        var atTarget = Topology.CountNeighbours(context.Snapshot, shard, target, excludedId: source.Id);
        var atSource = Topology.CountNeighbours(context.Snapshot, shard, source, excludedId: source.Id);
        return atTarget <= atSource;
    }

    private static Violation Describe(HealthContext context, Collection collection, Worker fullest, Worker emptier)
    {
        var spread = context.GetSpread(collection.Name);
        var problem = $"collection {QuotedText.Whole(collection.Name)} is lopsided: "
            + InvariantText.Of($"worker {fullest.Id} holds {spread.GetCount(fullest.Id)} of its replicas ")
            + InvariantText.Of($"although its share is {spread.GetShare(fullest.Id)}, ")
            + InvariantText.Of($"and worker {emptier.Id} holds {spread.GetCount(emptier.Id)}");
        var advice = context.Advice.PrependRemedyIfUnmovable(
            collection.Routes.ShardIds,
            "run " + ShellCommand.Of("rebalance") + ", which evens this out or says why no replica can move");
        return new Violation(Severity.Warning, problem, advice);
    }
}
