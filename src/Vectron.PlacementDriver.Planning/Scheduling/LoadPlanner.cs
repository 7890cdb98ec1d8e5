using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Plans moves that balance the workers' loads: first vector bytes, then queries. Loads can differ even when replica
/// counts are balanced. Workers are identified by their positions in <see cref="MovePlanning.Pool"/>.
/// </summary>
/// <remarks>
/// This file sums the loads and picks the <em>sources</em>: the overloaded workers that should give a replica away.
/// LoadPlanner.Bytes.cs and LoadPlanner.Queries.cs choose each source's shard and target.
/// </remarks>
internal sealed partial class LoadPlanner
{
    // No load is moved off a worker that is nearly idle or nearly empty, regardless of the other workers' loads.
    private const long MinMilliQueriesPerSecond = 100_000;
    private const long MinBytes = 64 * 1024 * 1024;

    private readonly MovePlanning planning;
    private readonly LoadMap loadMap;
    private readonly WorkerIndex workerIndex;
    private readonly LoadDistribution byteLoads;
    private readonly LoadDistribution queryLoads;

    private LoadPlanner(MovePlanning planning, LoadMap loadMap)
    {
        this.planning = planning;
        this.loadMap = loadMap;
        workerIndex = new WorkerIndex([.. planning.Pool.All.Select(candidate => candidate.Worker)]);
        var (heldBytes, leaderQueries) = SumLoads();
        var tolerance = planning.Snapshot.Settings.LoadTolerancePercent;
        byteLoads = new LoadDistribution(planning.Pool.All, heldBytes, tolerance);
        queryLoads = new LoadDistribution(planning.Pool.All, leaderQueries, tolerance);
    }

    public static void Plan(MovePlanning planning, LoadMap loadMap)
    {
        if (loadMap.HasAnyReports && planning.Pool.Count >= 2)
        {
            var planner = new LoadPlanner(planning, loadMap);
            planner.Balance(planner.byteLoads, MinBytes, planner.TryMoveBytesAway);
            planner.Balance(planner.queryLoads, MinMilliQueriesPerSecond, planner.TryMoveQueriesAway);
        }
    }

    // Bytes count where they will be after the moves in progress and the moves of this plan. Queries count at the
    // shard's leader, or at the worker to which leadership is being transferred.
    private (long[] HeldBytes, long[] LeaderQueries) SumLoads()
    {
        var heldBytes = new long[planning.Pool.Count];
        var leaderQueries = new long[planning.Pool.Count];
        for (var i = 0; i < loadMap.Shards.Length; i++)
        {
            var shard = loadMap.Shards[i];
            AddBytesAfterRunningMove(heldBytes, shard, loadMap.GetBytesAt(i));

            var hasPendingTransfer = shard.PreferredLeaderId != 0;
            var leaderId = hasPendingTransfer ? shard.PreferredLeaderId : shard.LeaderId;
            AddLoad(leaderQueries, leaderId, loadMap.GetMilliQueryRateAt(i));
        }

        foreach (var plannedMove in planning.Moves)
        {
            AddLoad(heldBytes, plannedMove.SourceId, -loadMap.GetBytes(plannedMove.ShardId));
            AddLoad(heldBytes, plannedMove.TargetId, loadMap.GetBytes(plannedMove.ShardId));
        }

        return (heldBytes, leaderQueries);
    }

    private void AddBytesAfterRunningMove(long[] heldBytes, Shard shard, long bytes)
    {
        var move = shard.Move;
        foreach (var workerId in shard.Replicas)
        {
            var isLeaving = move is not null && move.SourceId == workerId;
            if (!isLeaving)
            {
                AddLoad(heldBytes, workerId, bytes);
            }
        }

        if (move is not null && !shard.Replicas.Contains(move.TargetId))
        {
            AddLoad(heldBytes, move.TargetId, bytes);
        }
    }

    private void AddLoad(long[] loads, ulong workerId, long load)
    {
        // The id is 0 if a shard has no leader, or a move has no source or no target.
        if (workerId == 0)
        {
            return;
        }

        var position = workerIndex.IndexOf(workerId);
        var isInPool = position >= 0;
        if (isInPool)
        {
            loads[position] += load;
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
