using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>The possible targets of a plan's moves: one pool for each set of rules. A worker can be in many.</summary>
/// <remarks>
/// Updating all pools after each move would cost moves times rules. So a pool for restrictive rules catches up with
/// the moves only when it is asked for. Callers must not keep such a pool while they add a move.
/// </remarks>
internal sealed class TargetPools(PlacementContext context)
{
    private readonly SortedDictionary<CollectionPlacement, Entry> entriesByRules = new(RulesComparer.Instance);
    private readonly Queue<CollectionPlacement> rulesByAge = [];
    private readonly List<(ulong SourceId, ulong TargetId)> moves = [];

    /// <summary>Returns the pool of these workers, with the loads that they have after all moves so far.</summary>
    public CandidatePool Get(MatchingWorkers workers)
    {
        if (!entriesByRules.TryGetValue(workers.Rules, out var entry) || IsOutdated(entry))
        {
            entry = new Entry(CreatePool(workers)) { MoveCount = moves.Count };
            entriesByRules[workers.Rules] = entry;
            if (workers.Rules.NarrowsPool)
            {
                rulesByAge.Enqueue(workers.Rules);
            }
        }

        CatchUp(entry);
        return entry.Pool;
    }

    /// <summary>Counts a move that the context already counts among its moves in flight.</summary>
    public void AddMove(ulong sourceId, ulong targetId)
    {
        moves.Add((sourceId, targetId));

        // The balancers keep the candidates of the target's whole pool, and expect their loads to change at once.
        var wholePool = CollectionPlacement.InPool(context.State.FindWorker(targetId)?.Pool);
        if (entriesByRules.TryGetValue(wholePool, out var entry))
        {
            CatchUp(entry);
        }

        DropOutdatedPools();
    }

    // A pool that has missed more moves than it has workers is cheaper to build again.
    private bool IsOutdated(Entry entry) => moves.Count - entry.MoveCount > entry.Pool.Count;

    // Keeping a pool for each of thousands of rules would make garbage collections slow.
    private void DropOutdatedPools()
    {
        while (rulesByAge.TryPeek(out var rules)
            && (!entriesByRules.TryGetValue(rules, out var entry) || IsOutdated(entry)))
        {
            entriesByRules.Remove(rulesByAge.Dequeue());
        }
    }

    private CandidatePool CreatePool(MatchingWorkers workers) => new(
        workers.EligibleWorkers,
        context.InFlight.GetProjectedReplicaCount,
        context.GetCapacity,
        context.State.FeatureLevel);

    private void CatchUp(Entry entry)
    {
        for (; entry.MoveCount < moves.Count; entry.MoveCount++)
        {
            var (sourceId, targetId) = moves[entry.MoveCount];
            entry.Pool.MoveReplica(sourceId, targetId);
        }
    }

    private sealed class Entry(CandidatePool pool)
    {
        public CandidatePool Pool => pool;

        /// <summary>How many of the moves the pool has counted.</summary>
        public int MoveCount { get; set; }
    }
}
