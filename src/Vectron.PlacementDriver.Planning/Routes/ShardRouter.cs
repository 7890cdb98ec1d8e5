using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>
/// Decides which workers gateways may call for a shard. A gateway calls only one worker and does not fail over, so a
/// route holds only the replicas that <see cref="RouteRanking"/> ranks best.
/// </summary>
/// <remarks>
/// A shard's whole route is a <see cref="ShardStatus"/>. A <see cref="ShardRoute"/> names only the one worker that gets
/// a request. The <em>route leader</em> is the shard's leader, or the replica that stands in for it.
/// </remarks>
public static class ShardRouter
{
    /// <summary>Routes a request for one vector, or for the whole collection. Allocates nothing while the leader is available.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">The collection, which must exist in that state.</param>
    /// <param name="vectorId">The vector's id; if empty, the shard with the lowest id is used.</param>
    public static ShardRoute Find(PlacementSnapshot snapshot, Collection collection, ReadOnlySpan<char> vectorId)
    {
        var routes = collection.Routes;
        var shardId = vectorId.IsEmpty ? routes.LowestShardId : routes.Find(KeyHash.Of(vectorId));
        var shard = snapshot.Shards[shardId];

        // Fast path: if no replica can outrank the leader, there is no need to build the whole route.
        if (!HasEpochsReportedAfterRestore(shard)
            && RouteRanking.FindLeaderIfBestRanked(snapshot, shard) is { } leader
            && !IsAtPreviousEpoch(shard, leader))
        {
            return new ShardRoute(shard, leader);
        }

        var route = GetRoute(snapshot, shard);
        var target = route.Leader is { IsServing: true }
            ? route.Leader
            : route.Targets.FirstOrDefault(worker => worker is { IsServing: true, IsSearchOnly: false });

        // No replica starts in a freeze, so one that its worker does not run has been deleted, moved or split.
        var isGone = snapshot.Freeze is not null && target is not null && snapshot.GetReplica(shard, target).IsStopped;
        return new ShardRoute(route.Shard, isGone ? null : target);
    }

    /// <summary>
    /// Builds the route of a shard. If the shard's leader is not among the best replicas, the route names one of
    /// those replicas as the leader instead, and uses the epoch known to that replica. This works because any member
    /// accepts reads and writes.
    /// </summary>
    /// <remarks>
    /// Gateways cache routes for half a minute. They refresh a route sooner only if a worker rejects it as stale.
    /// </remarks>
    public static ShardStatus GetRoute(PlacementSnapshot snapshot, Shard shard)
    {
        var bestReplicas = RouteRanking.FindBestReplicas(snapshot, shard);
        if (HasEpochsReportedAfterRestore(shard) && RestoredRoute.Find(snapshot, shard, bestReplicas) is { } restored)
        {
            return restored;
        }

        var hasHadLeader = shard.LeaderId != 0;
        var routeLeader = hasHadLeader ? ChooseRouteLeader(bestReplicas, shard.LeaderId) : null;
        var routedShard = WithRouteLeader(shard, routeLeader);
        var targets = FindTargets(snapshot, shard, bestReplicas, routeLeader);
        return new ShardStatus(routedShard, routeLeader, targets, IsReady: snapshot.HasLeader(shard));
    }

    /// <summary>The serving workers in the routes of a collection's shards, in order of id.</summary>
    public static ImmutableArray<Worker> FindWorkers(PlacementSnapshot snapshot, Collection collection) =>
    [
        .. CollectionStatus.Of(snapshot, collection)
            .SelectMany(route => route.Targets)
            .Where(worker => worker.IsServing)
            .DistinctBy(worker => worker.Id)
            .OrderBy(worker => worker.Id),
    ];

    /// <summary>The shard's leader if it is among the replicas, or else the first replica; null for none.</summary>
    internal static Worker? ChooseRouteLeader(ImmutableArray<Worker> bestReplicas, ulong leaderId)
    {
        foreach (var worker in bestReplicas)
        {
            if (worker.Id == leaderId)
            {
                return worker;
            }
        }

        return bestReplicas.FirstOrDefault();
    }

    // True only during the freeze after a restore. Routes then use the epochs that workers report, not the backup's.
    private static bool HasEpochsReportedAfterRestore(Shard shard) => shard.ReportedEpochs is not null;

    // Gateways must get the route leader's id and the epoch that it knows. Even the shard's leader may lack the newest
    // one, if it has taken over from the worker that was sent it.
    private static Shard WithRouteLeader(Shard shard, Worker? routeLeader)
    {
        if (routeLeader is null)
        {
            return shard;
        }

        if (IsAtPreviousEpoch(shard, routeLeader))
        {
            var previousMembership = shard.Move!.Earlier[^1];
            return shard with { LeaderId = routeLeader.Id, Published = previousMembership };
        }

        // Without a published membership, gateways get the current epoch.
        return routeLeader.Id == shard.LeaderId ? shard : shard with { LeaderId = routeLeader.Id, Published = null };
    }

    // When a move adds or removes a member, the shard gets a new epoch. A worker learns it with its next heartbeat.
    private static bool IsAtPreviousEpoch(Shard shard, Worker worker)
    {
        if (shard.Move is not { Phase: MovePhase.Adding or MovePhase.Removing } move)
        {
            return false;
        }

        var hasPreviousMembership = move.Earlier.Length > 0;
        return hasPreviousMembership && worker.LastHeartbeatUnixMs < move.PhaseSinceUnixMs;
    }

    // The targets are the best replicas and the search-only workers. A route carries one epoch, and a worker rejects
    // any epoch but its own, so all targets must be at the route leader's epoch.
    private static ImmutableArray<Worker> FindTargets(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> bestReplicas, Worker? routeLeader)
    {
        // Fast path: there is no worker to add, and only a move can leave a replica at another epoch.
        if (snapshot.SearchOnlyWorkerIds.IsEmpty && shard.Move is null)
        {
            return bestReplicas;
        }

        return CollectTargets(snapshot, shard, bestReplicas, routeLeader);
    }

    private static ImmutableArray<Worker> CollectTargets(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<Worker> bestReplicas, Worker? routeLeader)
    {
        var searchOnlyWorkers = WorkerCopies.FindSearchOnlyWorkers(snapshot, shard.Id).Where(MayAnswerSearches);
        return [.. bestReplicas.Concat(searchOnlyWorkers).Where(IsAtEpochOfRouteLeader)];

        bool MayAnswerSearches(Worker worker)
        {
            if (!SearchCopies.IsRoutable(snapshot, shard, worker)
                || FanOutRoutes.ReachesOutvotedCopy(snapshot, shard, worker)
                || DotRule.WouldRankWrongly(snapshot, shard.Collection, worker))
            {
                return false;
            }

            if (!worker.IsSuspect)
            {
                return true;
            }

            // A suspect search-only worker stays in the route only if no replica serves. The worker may still be
            // running, and without it the route would have no serving worker.
            return !bestReplicas.Any(replica => replica.IsServing);
        }

        bool IsAtEpochOfRouteLeader(Worker worker) =>
            routeLeader is null || IsAtPreviousEpoch(shard, worker) == IsAtPreviousEpoch(shard, routeLeader);
    }
}
