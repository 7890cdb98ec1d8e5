using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Moves a replica out of a crowded zone or rack if a less crowded zone or rack is available.</summary>
/// <remarks>
/// A replica's <em>neighbours</em> are the shard's other replicas in its zone or rack. Each move gives the replica
/// fewer neighbours. Balancing never worsens the spread (see <see cref="SpreadDecider"/>), so it undoes no such move.
/// </remarks>
internal abstract class SpreadChecker : ShardChecker
{
    // Once the concurrency limits have blocked this many moves, the target workers are evidently busy. Planning then
    // stops and leaves the remaining shards for a later plan.
    private const int MaxThrottledMoves = 1_000;

    public override SchedulingKind? FixedBy => SchedulingKind.Rebalance;

    /// <summary>
    /// A zone with fewer neighbours is always a better place for a replica. This says whether a rack with fewer
    /// neighbours is one too, if its zone has as many as the replica has now.
    /// </summary>
    protected abstract bool IsEmptierRackEnough { get; }

    // Crowding is a violation only if one of the crowded replicas has a better place to go.
    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        IsShardCrowded(context, tally.Shard) && FindSourcesWithBetterPlace(context, tally.Shard).Any();

    public override Wait? PlanFix(MovePlanning planning, Shard shard)
    {
        if (planning.FindWaitAndCountThrottled(shard) is { } wait)
        {
            return wait;
        }

        var source = ChooseSource(planning, shard);
        var neighbours = Topology.CountNeighbours(planning.Snapshot, shard, source.Location, source.Id);
        var reason = DescribeMoveReason(shard, source.Location, neighbours);
        return planning.AddReplicaOrWait(shard, MoveKind.Rebalance, source.Id, reason, GetExclusiveLimit(neighbours));
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        if (planning.Snapshot.FeatureLevel < FeatureLevels.PlacementFixes)
        {
            return [];
        }

        // Only eligible workers can be targets, so there is nothing to plan if they span too few locations.
        var eligibleTopology = planning.Health.GetMatchingWorkers(CollectionPlacement.Anywhere).Eligible;
        if (!HasEnoughLocations(eligibleTopology))
        {
            return [];
        }

        // The caller plans each move before it takes the next shard, so TakeWhile stops once a limit is reached.
        return planning.Snapshot.Shards
            .Where(pair => planning.ShouldTry(pair.Key))
            .Select(pair => pair.Value)
            .TakeWhile(_ => HasRoomForMoves(planning))
            .Where(shard => CanImproveSpread(planning, shard));
    }

    /// <summary>Whether there are enough zones or racks for this check to apply.</summary>
    protected abstract bool HasEnoughLocations(Topology topology);

    /// <summary>Whether a place with so many of the shard's replicas in its zone and its rack is crowded.</summary>
    /// <remarks>
    /// The topology has the zones and racks of the workers that satisfy the collection's rules. Only a named rack
    /// counts.
    /// </remarks>
    protected abstract bool IsCrowded(Shard shard, Topology topology, int replicasInZone, int replicasInRack);

    /// <summary>The reason for moving a replica away from a location.</summary>
    protected abstract CodedMessage DescribeMoveReason(
        Shard shard, WorkerLocation location, (int InZone, int InRack) neighbours);

    private static bool HasRoomForMoves(MovePlanning planning) =>
        !planning.MustStopBalancing && planning.ThrottledMoveCount < MaxThrottledMoves;

    private bool CanImproveSpread(MovePlanning planning, Shard shard) =>
        HealthContext.ShouldCheck(shard)
        && IsShardCrowded(planning.Health, shard)
        && planning.CanCopySafely(shard.Id)
        && FindSourcesWithBetterPlace(planning.Health, shard).Any();

    private bool IsShardCrowded(HealthContext context, Shard shard)
    {
        // The known workers include those that are down, draining or full. So a violation can be reported although its
        // move has to wait for an eligible target.
        var topology = context.GetMatchingWorkers(shard).Known;
        if (!HasEnoughLocations(topology))
        {
            return false;
        }

        // Every moving shard has an extra replica for a while, which must not count as crowding.
        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            return false;
        }

        var (replicasInFullestZone, replicasInFullestRack) = Topology.CountMaxColocated(context.Snapshot, shard);
        return IsCrowded(shard, topology, replicasInFullestZone, replicasInFullestRack);
    }

    // Yields the worker of each replica that is in a crowded place and has a better place to go.
    private IEnumerable<Worker> FindSourcesWithBetterPlace(HealthContext context, Shard shard)
    {
        var topology = context.GetMatchingWorkers(shard).Known;
        foreach (var id in shard.Replicas)
        {
            var worker = context.Snapshot.Workers[id];
            var neighbours = Topology.CountNeighbours(context.Snapshot, shard, worker.Location, id);
            var replicasInZone = neighbours.InZone + 1;

            // A worker that names no rack counts as alone in its rack.
            var replicasInRack = worker.Location.Rack.Length == 0 ? 1 : neighbours.InRack + 1;
            if (!IsCrowded(shard, topology, replicasInZone, replicasInRack))
            {
                continue;
            }

            if (topology.HasLocationBelowNeighbourLimit(context.Snapshot, shard, id, GetExclusiveLimit(neighbours)))
            {
                yield return worker;
            }
        }
    }

    // A better place has fewer neighbours than this limit. Places are compared by zone first, and then by rack. No rack
    // has fewer than 0 neighbours, so (2, 0) admits only the zones with 0 or 1.
    private (int InZone, int InRack) GetExclusiveLimit((int InZone, int InRack) neighbours) =>
        IsEmptierRackEnough ? neighbours : (neighbours.InZone, InRack: 0);

    // The criteria are compared in order. A higher number wins, and true wins over false.
    private Worker ChooseSource(MovePlanning planning, Shard shard) =>
        FindSourcesWithBetterPlace(planning.Health, shard).MaxBy(worker => (
            Neighbours: Topology.CountNeighbours(planning.Snapshot, shard, worker.Location, worker.Id),
            ReplicaCount: planning.Context.InFlight.GetProjectedReplicaCount(worker),
            IsFollower: worker.Id != shard.LeaderId,
            worker.Id))!;
}
