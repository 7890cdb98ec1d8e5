using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Balances each pool in three steps: spreads the collections, evens out the replica counts, and evens out the loads.
/// A later step may have to wait for an earlier one, so that they do not interfere.
/// </summary>
internal static class BalancingSteps
{
    /// <summary>Adds the balancing moves to a plan.</summary>
    /// <param name="planning">The plan so far.</param>
    /// <param name="loads">The load of each shard; null to compute the loads from the state.</param>
    public static void Plan(MovePlanning planning, LoadMap? loads = null)
    {
        var readyForLoads = new List<Pool>();
        foreach (var pool in planning.Health.Pools.TakeWhile(_ => !planning.MustStopBalancing))
        {
            PlanCounts(planning, pool, out var isReadyForLoads);
            if (isReadyForLoads)
            {
                readyForLoads.Add(pool);
            }
        }

        if (readyForLoads.Count > 0)
        {
            LoadPlanner.Plan(planning, readyForLoads, loads ?? LoadMap.Of(planning.Snapshot));
        }
    }

    private static void PlanCounts(MovePlanning planning, Pool pool, out bool isReadyForLoads)
    {
        isReadyForLoads = false;

        // Balancing waits after a worker has changed its location or size. The change may be a mistake, and it affects
        // the shares of all workers in its pool.
        if (pool.Workers.Any(worker => WorkerChange.AreMovesOnHold(planning.Snapshot, worker)))
        {
            return;
        }

        // A forecast lists the moves that will eventually be needed, so none of its steps waits for another.
        var moveCountBefore = planning.Moves.Count;
        CollectionBalancer.Plan(planning, pool, out var isThrottled);
        if (isThrottled && !planning.IsForecast)
        {
            // The move limits hold back some of the spreading, so both later steps wait.
            return;
        }

        // The loads wait until neither of the first two steps plans a move.
        RebalancePlanner.Plan(planning, pool);
        isReadyForLoads = planning.Moves.Count == moveCountBefore || planning.IsForecast;
    }
}
