using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans moves that balance the workers' loads: first vector bytes, then queries. Loads can differ even when replica
/// counts are balanced. An overloaded worker, the donor, swaps a heavy replica for a light one, or moves a heavy
/// replica away. Donors and targets are identified by their positions in <see cref="MovePlanning.Pool"/>.
/// </summary>
/// <remarks>
/// <para>With fair shares of 100 and a <see cref="Settings.ClusterSettings.LoadTolerancePercent"/> of 20, a worker
/// gives load away above 120, and accepts load up to 110. The gap keeps small fluctuations from causing moves. A
/// replica that takes its target above 110 may still move if that lowers the two workers' peak by at least 10.</para>
/// <para>Balanced replica counts have priority. Two workers with the same count swap a heavy replica for a light one,
/// so this planner and <see cref="RebalancePlanner"/> never undo each other's work.</para>
/// <para>Queries go to a shard's leader. <see cref="LeaderPlanner"/> handles workers that can transfer leadership. If a
/// worker cannot, the only way to take leadership from it is to move its replica away. The next leader cannot be
/// predicted, so every worker that might become the leader must have room for the queries.</para>
/// <para>This file sums the loads and picks the donors. LoadPlanner.Bytes.cs and LoadPlanner.Queries.cs choose each
/// donor's shard and target, using the helpers in the second half of this file.</para>
/// </remarks>
internal sealed partial class LoadPlanner
{
    private const int MaxTargetsToTry = 16;
    private const int MaxShardsToTry = 64;

    // A move must shift at least a twentieth of the worker's share.
    private const int MinMoveDivisor = 20;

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

    // Sums the loads as if all moves in progress and all moves of this plan had finished.
    private (long[] HeldBytes, long[] LeaderQueries) SumLoads()
    {
        var heldBytes = new long[planning.Pool.Count];
        var leaderQueries = new long[planning.Pool.Count];
        for (var i = 0; i < loadMap.Shards.Length; i++)
        {
            var shard = loadMap.Shards[i];
            AddToFutureReplicas(heldBytes, shard, loadMap.GetBytesAt(i));

            var hasPendingTransfer = shard.PreferredLeaderId != 0;
            var leaderId = hasPendingTransfer ? shard.PreferredLeaderId : shard.LeaderId;
            AddLoad(leaderQueries, leaderId, loadMap.GetMilliQueryRateAt(i));
        }

        foreach (var move in planning.Moves)
        {
            AddLoad(heldBytes, move.SourceId, -loadMap.GetBytes(move.ShardId));
            AddLoad(heldBytes, move.TargetId, loadMap.GetBytes(move.ShardId));
        }

        return (heldBytes, leaderQueries);
    }

    private void AddToFutureReplicas(long[] heldBytes, Shard shard, long bytes)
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
        var stuckDonors = new SortedSet<int>();
        while (!planning.IsBalancingLimitReached)
        {
            if (FindMostLoaded(distribution, except: stuckDonors) is not { } donor)
            {
                return;
            }

            var needsRelief = distribution.IsOverloaded(donor) && distribution[donor] > minLoad;
            if (!needsRelief)
            {
                return;
            }

            if (!tryOffload(donor))
            {
                stuckDonors.Add(donor);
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

    private static long GetMinLoadToMove(LoadDistribution distribution, int donor) =>
        Math.Max(distribution.GetFairShare(donor) / MinMoveDivisor, 1);

    private IEnumerable<Shard> FindMovableShards(int position, Func<Shard, bool> predicate)
    {
        var worker = GetWorker(position);
        foreach (var id in worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (predicate(shard) && CanMoveNow(shard, worker))
            {
                yield return shard;
            }
        }
    }

    private bool CanMoveNow(Shard shard, Worker source) =>
        planning.CanPlanMove(shard)
        && HoldsIntactShard(source, shard)
        && !planning.IsMoveThrottled(shard, MoveKind.Rebalance, source.Id)
        && !CopyRule.NewReplicaMayBeEmpty(planning.Snapshot, shard);

    private bool HoldsIntactShard(Worker worker, Shard shard) =>
        shard.Replicas.Length == shard.ReplicationFactor
        && shard.Replicas.Contains(worker.Id)
        && planning.Snapshot.CountLiveReplicas(shard) == shard.Replicas.Length;

    // A move must not spread a collection worse, because CollectionBalancer would undo it.
    private bool KeepsSpread(Shard shard, int from, int to)
    {
        if (planning.Snapshot.FeatureLevel < FeatureLevels.CollectionSpread)
        {
            return true;
        }

        // The move takes 1 from the source's excess and adds 1 to the target's, so the source's must be higher.
        var spread = planning.Health.GetSpread(shard.Collection);
        return spread.GetExcess(GetWorkerId(from)) > spread.GetExcess(GetWorkerId(to));
    }

    private bool SwapKeepsSpread(Shard heavyShard, Shard lightShard, int donor, int target)
    {
        if (heavyShard.Collection == lightShard.Collection)
        {
            return true;
        }

        return KeepsSpread(heavyShard, donor, target) && KeepsSpread(lightShard, from: target, to: donor);
    }

    private bool CanSwap(Shard heavyShard, Shard lightShard, int donor, int target) =>
        SwapKeepsSpread(heavyShard, lightShard, donor, target)
        && planning.HasRoomForSwap(heavyShard, lightShard, GetWorker(donor), GetWorker(target));

    // Whether the donor has the same capacity as the target and exactly one more replica. A single move then keeps the
    // replica counts as balanced as before.
    private bool DonorHasOneMoreReplica(int donor, int target)
    {
        var donorCandidate = planning.Pool.All[donor];
        var targetCandidate = planning.Pool.All[target];

        // A candidate's Load is its number of replicas.
        return donorCandidate.Capacity == targetCandidate.Capacity && donorCandidate.Load == targetCandidate.Load + 1;
    }

    private bool IsAllowed(Shard shard, int from, int to) =>
        planning.MayBalance(shard, GetWorkerId(from), GetWorker(to))
        && planning.Evaluate(GetWorker(to), shard, MoveKind.Rebalance, GetWorkerId(from)) == Verdict.Yes;

    private void PlanMove(Shard shard, int donor, int target, CodedMessage overload)
    {
        var (bytes, queryRate) = FormatLoads(target);
        var reason = MessageCode.PlanLightTarget.With(overload, GetWorkerId(target), bytes, queryRate);
        AddMove(shard, from: donor, to: target, reason);
    }

    private void PlanSwap(Shard heavyShard, Shard lightShard, int donor, int target, CodedMessage overload)
    {
        var (bytes, queryRate) = FormatLoads(target);
        var reason = MessageCode.PlanExchange.With(overload, GetWorkerId(target), bytes, queryRate, lightShard.Id);
        AddMove(heavyShard, from: donor, to: target, reason);

        var returnReason = MessageCode.PlanReturn.With(GetWorkerId(target), heavyShard.Id, GetWorkerId(donor));
        AddMove(lightShard, from: target, to: donor, returnReason);
    }

    private (CodedMessage Bytes, CodedMessage QueryRate) FormatLoads(int position) =>
        (Wording.FormatBytes(byteLoads[position]), Wording.FormatQueryRate(queryLoads[position]));

    private void AddMove(Shard shard, int from, int to, CodedMessage reason)
    {
        planning.AddWithFullReason(shard, MoveKind.Rebalance, GetWorkerId(from), planning.Pool.All[to], reason);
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
            var position = workerIndex.IndexOf(workerId);
            var isInPool = position >= 0;
            if (isInPool && position != except)
            {
                yield return position;
            }
        }
    }

    private bool Leads(int position, Shard shard) => shard.LeaderId == GetWorkerId(position);

    private Worker GetWorker(int position) => planning.Pool.All[position].Worker;

    private ulong GetWorkerId(int position) => planning.Pool.All[position].Id;
}
