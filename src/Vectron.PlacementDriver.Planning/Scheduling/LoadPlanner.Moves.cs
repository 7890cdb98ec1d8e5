using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// The steps that balancing bytes and balancing queries share: finding movable shards, checking a move, and adding it
/// to the plan. An overloaded worker, the source, gives a heavy replica to a target. In a <em>swap</em>, the target
/// gives a light replica back. Workers are identified by their positions in <see cref="candidates"/>, and
/// <c>from</c> and <c>to</c> are the ends of one move in either direction.
/// </summary>
internal sealed partial class LoadPlanner
{
    private const int MaxTargetsToTry = 16;
    private const int MaxShardsToTry = 64;

    // A move must shift at least a twentieth of the worker's share.
    private const int MinMoveDivisor = 20;

    private static long GetMinLoadToMove(LoadDistribution distribution, int source) =>
        Math.Max(distribution.GetFairShare(source) / MinMoveDivisor, 1);

    private IEnumerable<Shard> FindMovableShards(int position, Func<Shard, bool> predicate)
    {
        var worker = GetWorker(position);
        foreach (var id in worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (predicate(shard) && MayMoveAwayFrom(shard, worker))
            {
                yield return shard;
            }
        }
    }

    private bool MayMoveAwayFrom(Shard shard, Worker source) =>
        planning.CanPlanMove(shard)
        && HoldsIntactShard(source, shard)
        && !planning.IsAtAnyMoveLimit(shard, MoveKind.Rebalance, source.Id)
        && planning.CanCopySafely(shard.Id);

    private bool HoldsIntactShard(Worker worker, Shard shard) =>
        shard.Replicas.Length == shard.ReplicationFactor
        && shard.Replicas.Contains(worker.Id)
        && planning.Snapshot.CountLiveReplicas(shard) == shard.Replicas.Length;

    // Whether a shard from FindMovableShards may go to this particular worker.
    private bool MayMoveBetween(Shard shard, int from, int to) =>
        planning.MayBalance(shard, GetWorkerId(from), GetWorker(to))
        && !HasLeftRecently(shard, GetWorkerId(to))
        && planning.Evaluate(GetWorker(to), shard, MoveKind.Rebalance, GetWorkerId(from)) == Verdict.Yes;

    // Reported loads fluctuate, and must not send a replica back and forth between workers that can return.
    private bool HasLeftRecently(Shard shard, ulong workerId) => shard.FormerHosts.Any(host =>
        host.WorkerId == workerId
        && host.WasMember
        && planning.Snapshot.ClockUnixMs - host.UnixMs < MoveLimits.BalancingCooldownMs);

    // With one more replica on the source, a single move keeps the counts balanced: 5 and 4 become 4 and 5. So
    // RebalancePlanner will not undo it. The counts are comparable only at equal capacities.
    private bool SourceHasOneMoreReplica(int source, int target)
    {
        var (from, to) = (candidates.All[source], candidates.All[target]);
        return from.Capacity == to.Capacity && from.ReplicaCount == to.ReplicaCount + 1;
    }

    // A move must not spread a collection worse, because CollectionBalancer would undo it.
    private bool KeepsCollectionSpread(Shard shard, int from, int to)
    {
        // The move takes 1 from the source's excess and adds 1 to the target's, so the source's must be higher.
        var spread = planning.Health.GetSpread(shard.Collection);
        return spread.GetExcess(GetWorkerId(from)) > spread.GetExcess(GetWorkerId(to));
    }

    // Checks the two moves of a swap together. The caller has checked each on its own with MayMoveBetween.
    private bool MayMoveTogether(Shard heavyShard, Shard lightShard, int source, int target) =>
        SwapKeepsCollectionSpread(heavyShard, lightShard, source, target)
        && planning.HasRoomForSwap(heavyShard, lightShard, GetWorker(source), GetWorker(target));

    private bool SwapKeepsCollectionSpread(Shard heavyShard, Shard lightShard, int source, int target)
    {
        // A swap within one collection changes neither worker's count of its replicas.
        if (heavyShard.Collection == lightShard.Collection)
        {
            return true;
        }

        return KeepsCollectionSpread(heavyShard, from: source, to: target)
            && KeepsCollectionSpread(lightShard, from: target, to: source);
    }

    private void PlanMove(Shard shard, int source, int target, CodedMessage overload)
    {
        var (bytes, queryRate) = FormatLoads(target);
        var reason = MessageCode.PlanLightTarget.With(overload, GetWorkerId(target), bytes, queryRate);
        AddMove(shard, from: source, to: target, reason);
    }

    private void PlanSwap(Shard heavyShard, Shard lightShard, int source, int target, CodedMessage overload)
    {
        var (bytes, queryRate) = FormatLoads(target);
        var reason = MessageCode.PlanExchange.With(overload, GetWorkerId(target), bytes, queryRate, lightShard.Id);
        AddMove(heavyShard, from: source, to: target, reason);

        var returnReason = MessageCode.PlanReturn.With(GetWorkerId(target), heavyShard.Id, GetWorkerId(source));
        AddMove(lightShard, from: target, to: source, returnReason);
    }

    private (CodedMessage Bytes, CodedMessage QueryRate) FormatLoads(int position) =>
        (Wording.FormatBytes(byteLoads[position]), Wording.FormatQueryRate(queryLoads[position]));

    private void AddMove(Shard shard, int from, int to, CodedMessage reason)
    {
        planning.AddMoveWithFullReason(shard, MoveKind.Rebalance, GetWorkerId(from), candidates.All[to], reason);
        byteLoads.MoveLoad(from, to, loadMap.GetBytes(shard.Id));
        if (Leads(from, shard))
        {
            // The next leader is unknown, so assume the worst: the queries go to the busiest possible leader.
            var possibleLeaders = FindOtherMembersInPool(shard, except: from).Append(to);
            var busiest = possibleLeaders.MaxBy(position => (Load: queryLoads[position], TieBreaker: position));
            queryLoads.MoveLoad(from, busiest, loadMap.GetMilliQueryRate(shard.Id));
        }
    }

    private IEnumerable<int> FindOtherMembersInPool(Shard shard, int except)
    {
        foreach (var workerId in shard.Replicas)
        {
            var position = candidates.IndexOf(workerId);
            var isInPool = position >= 0;
            if (isInPool && position != except)
            {
                yield return position;
            }
        }
    }

    private bool Leads(int position, Shard shard) => shard.LeaderId == GetWorkerId(position);

    private Worker GetWorker(int position) => candidates.All[position].Worker;

    private ulong GetWorkerId(int position) => candidates.All[position].Id;
}
