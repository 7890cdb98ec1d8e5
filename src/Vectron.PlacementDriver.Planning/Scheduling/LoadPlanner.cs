using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Plans moves that balance the workers' loads: first vector bytes, then queries. Loads can differ even when replica
/// counts are balanced. Workers are identified by their positions in <see cref="candidates"/>.
/// </summary>
/// <remarks>
/// This file picks the <em>sources</em>: the overloaded workers that should give a replica away.
/// LoadPlanner.Bytes.cs and LoadPlanner.Queries.cs choose each source's shard and target.
/// </remarks>
internal sealed partial class LoadPlanner
{
    // No load is moved off a worker that is nearly idle or nearly empty, regardless of the other workers' loads.
    private const long MinMilliQueriesPerSecond = 100_000;
    private const long MinBytes = 64 * 1024 * 1024;

    private readonly MovePlanning planning;
    private readonly LoadMap loadMap;
    private readonly CandidatePool candidates;
    private readonly LoadDistribution byteLoads;
    private readonly LoadDistribution queryLoads;

    private LoadPlanner(MovePlanning planning, LoadMap loadMap, CandidatePool candidates, WorkerLoads loads)
    {
        this.planning = planning;
        this.loadMap = loadMap;
        this.candidates = candidates;
        var tolerance = planning.Snapshot.Settings.LoadTolerancePercent;
        byteLoads = new LoadDistribution(candidates.All, loads.GetBytes(candidates), tolerance);
        queryLoads = new LoadDistribution(candidates.All, loads.GetQueries(candidates), tolerance);
    }

    public static void Plan(MovePlanning planning, IEnumerable<Pool> pools, LoadMap loadMap)
    {
        if (!loadMap.HasAnyReports)
        {
            return;
        }

        // Balancing never leaves a pool, so one pool's moves do not change another's loads.
        var loads = new WorkerLoads(planning, loadMap);
        foreach (var candidates in pools.Select(planning.GetCandidates).Where(candidates => candidates.Count >= 2))
        {
            var planner = new LoadPlanner(planning, loadMap, candidates, loads);
            planner.Balance(planner.byteLoads, MinBytes, planner.TryMoveBytesAway);
            planner.Balance(planner.queryLoads, MinMilliQueriesPerSecond, planner.TryMoveQueriesAway);
        }
    }

    // Repeatedly moves load off the most loaded candidate, until no overloaded candidate has anything to move.
    private void Balance(LoadDistribution distribution, long minLoad, Func<int, bool> tryOffload)
    {
        var stuckSources = new SortedSet<int>();
        while (!planning.MustStopBalancing)
        {
            if (FindMostLoaded(distribution, except: stuckSources) is not { } source)
            {
                return;
            }

            var needsRelief = distribution.IsOverloaded(source) && distribution[source] > minLoad;
            if (!needsRelief)
            {
                return;
            }

            if (!tryOffload(source))
            {
                stuckSources.Add(source);
            }
        }
    }

    private static int? FindMostLoaded(LoadDistribution distribution, SortedSet<int> except)
    {
        foreach (var position in distribution.Descending)
        {
            if (!except.Contains(position))
            {
                return position;
            }
        }

        return null;
    }
}
