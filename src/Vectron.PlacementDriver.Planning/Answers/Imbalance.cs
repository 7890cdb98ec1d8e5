using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>An uneven spread of replicas for which no balancing move is planned.</summary>
/// <param name="Explanation">What is uneven, and why no replica moves.</param>
/// <param name="NeedsOperator">Whether it stays until an operator acts. In doubt, it does not.</param>
public sealed record Imbalance(string Explanation, bool NeedsOperator)
{
    private static readonly SpreadDecider Spread = new();

    /// <summary>Finds what a plan of all moves leaves uneven; null if nothing, or if that plan balances.</summary>
    public static Imbalance? Find(PlacementSnapshot snapshot, MovePlan wholePlan)
    {
        if (wholePlan.Moves.Any(move => move.Kind == MoveKind.Rebalance))
        {
            return null;
        }

        var planning = new MovePlanning(snapshot, enforcesMoveLimits: false);
        var found = planning.Health.Pools.Select(pool => Find(planning, pool, wholePlan)).OfType<Imbalance>();

        // A wait must not end while another pool may still become even.
        return found.MinBy(imbalance => imbalance.NeedsOperator);
    }

    private static Imbalance? Find(MovePlanning planning, Pool pool, MovePlan wholePlan)
    {
        if (FindUnevenPair(planning, pool) is not var (source, target))
        {
            return null;
        }

        var snapshot = planning.Snapshot;
        var mayPass = !wholePlan.Moves.IsEmpty
            || IsChanging(snapshot)
            || WorkerCopies.GetShards(snapshot, source).Any(shard => MayMoveLater(planning, shard, source, target));
        var explanation = BalanceExplainer.Explain(new MovePlanning(snapshot, enforcesMoveLimits: true), pool);
        return new Imbalance(explanation, NeedsOperator: !mayPass);
    }

    private static (Worker Source, Worker Target)? FindUnevenPair(MovePlanning planning, Pool pool)
    {
        var candidates = planning.GetCandidates(pool).All;
        if (candidates.Count < 2)
        {
            return null;
        }

        // The counts may differ between zones, so each zone's extremes are compared.
        var zones = candidates.GroupBy(candidate => candidate.Worker.Location.Zone, StringComparer.Ordinal).ToArray();
        var sources = zones.Select(zone => zone.Max(LoadComparer.Instance)!).OrderDescending(LoadComparer.Instance);
        foreach (var target in zones.Select(zone => zone.Min(LoadComparer.Instance)!).Order(LoadComparer.Instance))
        {
            if (sources.FirstOrDefault(other => ShouldGiveReplica(planning, other, target)) is { } source)
            {
                return (source.Worker, target.Worker);
            }
        }

        var (collection, fullest, emptier) =
            CollectionSpreadChecker.FindLopsided(planning.Health, pool.Collections).FirstOrDefault();
        return collection is null ? null : (fullest, emptier);
    }

    // If every move would worsen a shard's spread, the uneven counts are the best that the layout allows.
    private static bool ShouldGiveReplica(MovePlanning planning, Candidate source, Candidate target) =>
        source.CanOffloadTo(target)
        && WorkerCopies.GetShards(planning.Snapshot, source.Worker)
            .Where(shard => !shard.IsHost(target.Id))
            .Any(shard => Spread.Evaluate(new(planning.Context, target.Worker, shard, MoveKind.Rebalance, source.Id))
                == Verdict.Yes);

    private static bool IsChanging(PlacementSnapshot snapshot) =>
        snapshot.Freeze is not null
        || !snapshot.Reshapes.IsEmpty
        || snapshot.Workers.Values.Any(worker => IsSilentHost(worker) || WorkerChange.AreMovesOnHold(snapshot, worker))
        || snapshot.MovingShards.Any(id => OperatorObstacle.Find(snapshot, snapshot.Shards[id]) is null);

    private static bool IsSilentHost(Worker worker) =>
        worker is { IsServing: false, IsRetired: false, Shards.IsEmpty: false };

    private static bool MayMoveLater(MovePlanning planning, Shard shard, Worker source, Worker target)
    {
        var request = new PlacementRequest(planning.Context, target, shard, MoveKind.Rebalance, source.Id);
        if (DeciderChain.FindObjectingDecider(request) is { } decider)
        {
            return OperatorObstacle.IsPassing(decider.ShortReason.Code);
        }

        return !shard.Bootstrapped
            || NewWorkerWait.DelaysMove(planning.Snapshot, planning.Context.GetMatchingWorkers(shard), shard, target);
    }
}
