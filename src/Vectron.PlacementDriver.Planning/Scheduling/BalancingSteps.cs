using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Balances in three steps: spreads the collections, evens out the replica counts, and evens out the loads. A later
/// step may have to wait for an earlier one, so that they do not interfere.
/// </summary>
internal static class BalancingSteps
{
    /// <summary>Adds the balancing moves to a plan.</summary>
    /// <param name="planning">The plan so far.</param>
    /// <param name="loads">The load of each shard; null to compute the loads from the state.</param>
    public static void Plan(MovePlanning planning, LoadMap? loads = null)
    {
        var isForecastCutShort = planning.IsPartial;
        if (isForecastCutShort)
        {
            return;
        }

        // Balancing waits after a worker has changed its location or size. The change may be a mistake, and it affects
        // the shares of all workers.
        var snapshot = planning.Snapshot;
        if (snapshot.Workers.Values.Any(worker => WorkerChange.AreMovesOnHold(snapshot, worker)))
        {
            return;
        }

        // A forecast lists the moves that will eventually be needed, so none of its steps waits for another.
        var isForecast = planning.IsForecast;
        var moveCountBefore = planning.Moves.Count;
        CollectionBalancer.Plan(planning, out var isThrottled);
        if (isThrottled && !isForecast)
        {
            // The move limits hold back some of the spreading, so both later steps wait.
            return;
        }

        RebalancePlanner.Plan(planning);

        // The loads wait until neither of the first two steps plans a move.
        var hasAddedNoMoves = planning.Moves.Count == moveCountBefore;
        if (hasAddedNoMoves || isForecast)
        {
            loads ??= LoadMap.Of(snapshot);
            LoadPlanner.Plan(planning, loads);
        }
    }
}
