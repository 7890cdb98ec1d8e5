using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans moves that balance the workers' loads: first vector bytes, then queries. Loads can differ even when replica
/// counts are balanced. An overloaded worker, the donor, swaps a heavy replica for a light one, or moves a heavy
/// replica away. Donors and targets are identified by their positions in <see cref="MovePlanning.Pool"/>.
/// </summary>
/// <remarks>
/// <para>A worker gives load away only while it exceeds its fair share by more than
/// <see cref="Settings.ClusterSettings.LoadTolerancePercent"/>. A worker that receives load may exceed its share by
/// only half that tolerance. The gap between these two limits prevents oscillation, so small fluctuations in the
/// reports cause no moves. A replica that is too heavy for the receiver's limit may still move, but only if the move
/// lowers the peak load of the two workers by at least half the tolerance.</para>
/// <para>Balanced replica counts have priority. Two workers with the same count swap a heavy replica for a light one,
/// so this planner and <see cref="RebalancePlanner"/> never undo each other's work.</para>
/// <para>Queries go to a shard's leader. <see cref="LeaderPlanner"/> handles workers that can transfer leadership. If a
/// worker cannot, the only way to take leadership from it is to move its replica away. The next leader cannot be
/// predicted, so every worker that might become the leader must have room for the queries.</para>
/// </remarks>
internal sealed partial class LoadPlanner
{
    private const int MaxTargetsToTry = 16;
    private const int MaxShardsToTry = 64;

    // A move must shift at least a twentieth of the worker's share.
    private const int MinMoveDivisor = 20;

    // No load is moved off a worker that is nearly idle or nearly empty, regardless of the other workers' loads.
    private const long MinMilliQueriesPerSecond = 100_000;
    private const long MinBytes = 64 << 20;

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

    // Repeatedly moves load off the most loaded candidate, until no overloaded candidate has anything to move.
    private void Balance(LoadDistribution distribution, long minLoad, Func<int, bool> tryOffload)
    {
        var stuckDonors = new SortedSet<int>();
        while (!planning.IsBalancingLimitReached)
        {
            var donor = distribution.Descending.FirstOrDefault(position => !stuckDonors.Contains(position), -1);
            var needsRelief = donor >= 0 && distribution.IsOverloaded(donor) && distribution[donor] > minLoad;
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

    private bool TryMoveBytesAway(int donor)
    {
        var minWeight = Math.Max(byteLoads.GetFairShare(donor) / MinMoveDivisor, 1);
        var heavyShards = FindMovableShards(donor, shard => !LeadsHotShard(donor, shard))
            .Select(shard => (Shard: shard, Weight: loadMap.GetBytes(shard.Id)))
            .Where(entry => entry.Weight >= minWeight)
            .OrderByDescending(entry => entry.Weight)
            .ThenBy(entry => entry.Shard.LeaderId == GetWorkerId(donor)) // Moving a follower avoids an election.
            .ThenBy(entry => entry.Shard.Id)
            .Take(MaxShardsToTry).ToArray();
        foreach (var target in byteLoads.Ascending.Take(MaxTargetsToTry))
        {
            // The least loaded targets come first, so the search ends at the first target that is too loaded.
            if (target == donor || !byteLoads.ImprovesBalance(donor, target, minWeight))
            {
                break;
            }

            (Shard Shard, long Weight)[]? swapCandidates = null;
            foreach (var (shard, weight) in heavyShards)
            {
                if (DonorHasOneMoreReplica(donor, target))
                {
                    if (EvensBytes(donor, target, weight)
                        && KeepsSpread(shard, donor, target)
                        && IsAllowed(shard, donor, target))
                    {
                        PlanMoveOrSwap(shard, lightShard: null, donor, target, ExplainByteOverload(donor));
                        return true;
                    }

                    continue;
                }

                swapCandidates ??= [.. FindMovableShards(target, swap => swap.LeaderId != GetWorkerId(target))
                    .Select(swap => (Shard: swap, Weight: loadMap.GetBytes(swap.Id)))
                    .OrderBy(swap => swap.Weight).ThenBy(swap => swap.Shard.Id).Take(MaxShardsToTry)];
                if (FindSwapPartner(swapCandidates, shard, weight, minWeight, donor, target) is { } lightShard)
                {
                    PlanMoveOrSwap(shard, lightShard, donor, target, ExplainByteOverload(donor));
                    return true;
                }
            }
        }

        return false;
    }

    // The leader of a hot shard is not moved to balance bytes, because its many queries would shift to another worker.
    private bool LeadsHotShard(int position, Shard shard) =>
        shard.LeaderId == GetWorkerId(position) && loadMap.IsHot(shard.Id);

    private Shard? FindSwapPartner(
        (Shard Shard, long Weight)[] swapCandidates, Shard heavyShard, long heavyWeight, long minWeight, int donor, int target)
    {
        foreach (var (lightShard, lightWeight) in swapCandidates)
        {
            // The lightest candidates come first, so every later swap would shift even fewer bytes.
            if (heavyWeight - lightWeight < minWeight)
            {
                return null;
            }

            var wouldHelp = lightShard.Id != heavyShard.Id && EvensBytes(donor, target, heavyWeight - lightWeight);
            if (!wouldHelp)
            {
                continue;
            }

            var areBothAllowed = IsAllowed(heavyShard, donor, target) && IsAllowed(lightShard, from: target, to: donor);
            if (areBothAllowed && CanSwap(heavyShard, lightShard, donor, target))
            {
                return lightShard;
            }
        }

        return null;
    }

    private bool EvensBytes(int donor, int target, long bytes) =>
        byteLoads.ImprovesBalance(donor, target, bytes) && byteLoads.CanSpare(donor, bytes);

    // A move must not spread a collection worse, because CollectionBalancer would undo it.
    private bool KeepsSpread(Shard shard, int from, int to)
    {
        if (planning.Snapshot.FeatureLevel < FeatureLevels.CollectionSpread)
        {
            return true;
        }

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
        && planning.HasRoomForSwap(heavyShard, lightShard, planning.Pool.All[donor].Worker, planning.Pool.All[target].Worker);

    // Whether the donor has the same capacity as the target and exactly one more replica. A single move then keeps the
    // replica counts as balanced as before.
    private bool DonorHasOneMoreReplica(int donor, int target)
    {
        var (donorCandidate, targetCandidate) = (planning.Pool.All[donor], planning.Pool.All[target]);
        var (donorReplicaCount, targetReplicaCount) = (donorCandidate.Load, targetCandidate.Load);
        return donorCandidate.Capacity == targetCandidate.Capacity && donorReplicaCount == targetReplicaCount + 1;
    }

    private IEnumerable<Shard> FindMovableShards(int position, Func<Shard, bool> predicate)
    {
        var worker = planning.Pool.All[position].Worker;
        foreach (var id in worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (!predicate(shard) || !planning.CanPlanMove(shard))
            {
                continue;
            }

            var holdsIntactShard = shard.Replicas.Length == shard.ReplicationFactor
                && shard.Replicas.Contains(worker.Id)
                && planning.Snapshot.CountLiveReplicas(shard) == shard.Replicas.Length;
            if (holdsIntactShard
                && !planning.IsMoveThrottled(shard, MoveKind.Rebalance, worker.Id)
                && !CopyRule.NewReplicaMayBeEmpty(planning.Snapshot, shard))
            {
                yield return shard;
            }
        }
    }

    private bool IsAllowed(Shard shard, int from, int to) =>
        planning.MayBalance(shard, GetWorkerId(from), planning.Pool.All[to].Worker)
        && planning.Evaluate(planning.Pool.All[to].Worker, shard, MoveKind.Rebalance, GetWorkerId(from)) == Verdict.Yes;

    private void PlanMoveOrSwap(Shard heavyShard, Shard? lightShard, int donor, int target, CodedMessage reason)
    {
        var (from, to) = (planning.Pool.All[donor], planning.Pool.All[target]);
        var (heldBytes, queryRate) = (Wording.FormatBytes(byteLoads[target]), Wording.FormatQueryRate(queryLoads[target]));
        // The full reason also states the target's load and, for a swap, the shard that moves in the other direction.
        planning.AddWithFullReason(
            heavyShard,
            MoveKind.Rebalance,
            from.Id,
            to,
            lightShard is null
                ? MessageCode.PlanLightTarget.With(reason, to.Id, heldBytes, queryRate)
                : MessageCode.PlanExchange.With(reason, to.Id, heldBytes, queryRate, lightShard.Id));
        ShiftLoad(heavyShard, donor, target);
        if (lightShard is not null)
        {
            planning.AddWithFullReason(
                lightShard,
                MoveKind.Rebalance,
                to.Id,
                from,
                MessageCode.PlanReturn.With(to.Id, heavyShard.Id, from.Id)); // The second half of the swap.
            ShiftLoad(lightShard, from: target, to: donor);
        }
    }

    private void ShiftLoad(Shard shard, int from, int to)
    {
        byteLoads.MoveLoad(from, to, loadMap.GetBytes(shard.Id));
        if (shard.LeaderId == GetWorkerId(from))
        {
            // The next leader is unknown, so assume the worst: the queries go to the busiest possible leader.
            var possibleLeaders = shard.Replicas.Select(workerIndex.IndexOf).Where(nextLeader => nextLeader >= 0 && nextLeader != from).Append(to);
            var busiest = possibleLeaders.MaxBy(nextLeader => (queryLoads[nextLeader], nextLeader));
            queryLoads.MoveLoad(from, busiest, loadMap.GetMilliQueryRate(shard.Id));
        }
    }

    private CodedMessage ExplainByteOverload(int donor) =>
        MessageCode.PlanBytes.With(GetWorkerId(donor), Wording.FormatBytes(byteLoads[donor]), Wording.FormatBytes(byteLoads.GetFairShare(donor)));

    private ulong GetWorkerId(int position) => planning.Pool.All[position].Id;

    // Sums the loads as if all moves in progress and all moves of this plan had finished.
    private (long[] HeldBytes, long[] LeaderQueries) SumLoads()
    {
        var heldBytes = new long[planning.Pool.Count];
        var leaderQueries = new long[planning.Pool.Count];
        for (var i = 0; i < loadMap.Shards.Length; i++)
        {
            var shard = loadMap.Shards[i];
            foreach (var replica in shard.Replicas)
            {
                if (replica != shard.Move?.SourceId)
                {
                    AddLoad(heldBytes, replica, loadMap.GetBytesAt(i));
                }
            }

            if (shard.Move is { } running && !shard.Replicas.Contains(running.TargetId))
            {
                AddLoad(heldBytes, running.TargetId, loadMap.GetBytesAt(i));
            }

            var leaderId = shard.PreferredLeaderId == 0 ? shard.LeaderId : shard.PreferredLeaderId;
            AddLoad(leaderQueries, leaderId, loadMap.GetMilliQueryRateAt(i));
        }

        foreach (var move in planning.Moves)
        {
            AddLoad(heldBytes, move.SourceId, -loadMap.GetBytes(move.ShardId));
            AddLoad(heldBytes, move.TargetId, loadMap.GetBytes(move.ShardId));
        }

        return (heldBytes, leaderQueries);
    }

    private void AddLoad(long[] loads, ulong workerId, long load)
    {
        // Worker id 0 names no worker, and a worker outside the pool has a negative position. Both are skipped.
        var position = workerId == 0 ? -1 : workerIndex.IndexOf(workerId);
        if (position >= 0)
        {
            loads[position] += load;
        }
    }
}
