using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Moves a replica out of a crowded failure domain if a less crowded one is available.</summary>
/// <remarks>
/// Each move gives the replica fewer <see cref="Neighbours"/>. Balancing never worsens the spread (see
/// <see cref="SpreadDecider"/>), so it undoes no such move.
/// </remarks>
internal abstract class SpreadChecker : ShardChecker
{
    // Once the concurrency limits have blocked this many moves, the target workers are evidently busy. Planning then
    // stops and leaves the remaining shards for a later plan.
    private const int MaxThrottledMoves = 1_000;

    public override SchedulingKind? FixedBy => SchedulingKind.Rebalance;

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
        var neighbours = Topology.CountNeighbours(planning.Snapshot, shard, source, source.Id);
        var reason = DescribeMoveReason(shard, source, CountInDomain(source, neighbours));
        return planning.AddReplicaOrWait(shard, MoveKind.Rebalance, source.Id, reason, GetExclusiveLimit(neighbours));
    }

    protected override IEnumerable<Shard> FindShardsToFix(MovePlanning planning)
    {
        // Only eligible workers can be targets, so there is nothing to plan if they span too few locations.
        if (!HasEnoughLocations(planning.Health.EligibleWorkers))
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

    /// <summary>Whether there are enough domains of this kind for the check to apply.</summary>
    protected abstract bool HasEnoughLocations(Topology topology);

    /// <summary>The highest number of the shard's replicas in one domain.</summary>
    protected abstract int CountInFullestDomain(PlacementSnapshot snapshot, Shard shard);

    /// <summary>The number of a shard's replicas in the domain of one of them, which has these neighbours.</summary>
    protected abstract int CountInDomain(Worker worker, Neighbours neighbours);

    /// <summary>Whether a domain with so many of the shard's replicas is crowded.</summary>
    /// <remarks>The topology has the workers that satisfy the collection's rules.</remarks>
    protected abstract bool IsCrowded(Shard shard, Topology topology, int replicaCount);

    /// <summary>
    /// A better place for a replica with these neighbours has fewer than the result. The result is 0 for the narrower
    /// domains, so that an emptier one of those is not enough.
    /// </summary>
    protected abstract Neighbours GetExclusiveLimit(Neighbours neighbours);

    /// <summary>The reason for moving a replica out of a domain with so many of the shard's replicas.</summary>
    protected abstract CodedMessage DescribeMoveReason(Shard shard, Worker source, int replicaCount);

    /// <summary>The most replicas that a domain has if the shard is spread evenly.</summary>
    protected static int GetEvenShare(Shard shard, int domainCount) =>
        (shard.Replicas.Length + domainCount - 1) / domainCount;

    /// <summary>The most replicas that share a domain; 0 if none do, or the check does not apply.</summary>
    protected int CountSharingDomain(HealthContext context, Shard shard)
    {
        // Every moving shard has an extra replica for a while, which must not count as crowding.
        var hasExtraReplica = shard.Replicas.Length > shard.ReplicationFactor;
        if (hasExtraReplica || !HasEnoughLocations(context.KnownWorkers))
        {
            return 0;
        }

        // The workers of the collection's rules come last, because grouping them for every set of rules is slow. They
        // include those that are down, draining or full, so a violation can be reported although its move must wait.
        var count = CountInFullestDomain(context.Snapshot, shard);
        return count > 1 && HasEnoughLocations(context.GetMatchingWorkers(shard).Known) ? count : 0;
    }

    private static bool HasRoomForMoves(MovePlanning planning) =>
        !planning.MustStopBalancing && planning.ThrottledMoveCount < MaxThrottledMoves;

    private bool CanImproveSpread(MovePlanning planning, Shard shard) =>
        HealthContext.ShouldCheck(shard)
        && IsShardCrowded(planning.Health, shard)
        && planning.CanCopySafely(shard.Id)
        && FindSourcesWithBetterPlace(planning.Health, shard).Any();

    private bool IsShardCrowded(HealthContext context, Shard shard)
    {
        var count = CountSharingDomain(context, shard);
        return count > 0 && IsCrowded(shard, context.GetMatchingWorkers(shard).Known, count);
    }

    // Yields the worker of each replica that is in a crowded place and has a better place to go.
    private IEnumerable<Worker> FindSourcesWithBetterPlace(HealthContext context, Shard shard)
    {
        var topology = context.GetMatchingWorkers(shard).Known;
        foreach (var id in shard.Replicas)
        {
            var worker = context.Snapshot.Workers[id];
            var neighbours = Topology.CountNeighbours(context.Snapshot, shard, worker, id);
            if (!IsCrowded(shard, topology, CountInDomain(worker, neighbours)))
            {
                continue;
            }

            if (topology.HasLocationBelowNeighbourLimit(context.Snapshot, shard, id, GetExclusiveLimit(neighbours)))
            {
                yield return worker;
            }
        }
    }

    // A violation can lack a better place. The search for a target then fails, and says why.
    private Worker ChooseSource(MovePlanning planning, Shard shard) =>
        FindMostCrowded(planning, shard, FindSourcesWithBetterPlace(planning.Health, shard))
        ?? FindMostCrowded(planning, shard, shard.Replicas.Select(id => planning.Snapshot.Workers[id]))!;

    // The criteria are compared in order. A higher number wins, and true wins over false.
    private static Worker? FindMostCrowded(MovePlanning planning, Shard shard, IEnumerable<Worker> workers) =>
        workers.MaxBy(worker => (
            Neighbours: Topology.CountNeighbours(planning.Snapshot, shard, worker, worker.Id),
            ReplicaCount: planning.Context.InFlight.GetProjectedReplicaCount(worker),
            IsFollower: worker.Id != shard.LeaderId,
            worker.Id));
}
