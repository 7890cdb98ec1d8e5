using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans how to balance load between workers that hold the right number of replicas, but too many heavy replicas. An
/// overloaded worker swaps a heavy replica for a light one, or moves a heavy replica away. Vector bytes are balanced
/// first, then queries.
/// </summary>
/// <remarks>
/// <para>A worker gives load away only while it exceeds its share by more than
/// <see cref="Settings.ClusterSettings.LoadTolerancePercent"/>, and receives load only until it exceeds its share by
/// half of that tolerance. The gap prevents oscillation, and small fluctuations in the reports move nothing. A replica
/// that is too heavy to fit anywhere moves only if that lowers the higher of the two loads by the same margin.</para>
/// <para>Balanced replica counts have priority. Two workers with the same count swap a heavy replica for a light one,
/// so this planner and <see cref="RebalancePlanner"/> never undo each other's work.</para> <para>Queries go to a
/// shard's leader. <see cref="LeaderPlanner"/> handles workers that can transfer leadership. On other workers,
/// leadership moves only when the replica leaves, and the next leader is unknown. So every worker that might become the
/// leader must have room for the queries.</para>
/// </remarks>
internal sealed partial class LoadPlanner
{
    private const int MaxTargets = 16;
    private const int MaxShards = 64;

    // A move must shift at least a twentieth of the worker's share.
    private const int MinMoveDivisor = 20;

    // No load is moved off a worker that is nearly idle or nearly empty, regardless of the other workers' loads.
    private const long IdleMilliQueriesPerSecond = 100_000;
    private const long MinBytes = 64 << 20;

    private readonly MovePlanning planning;
    private readonly LoadMap map;
    private readonly WorkerIndex index;
    private readonly LoadLevels bytes;
    private readonly LoadLevels queries;

    private LoadPlanner(MovePlanning planning, LoadMap map)
    {
        this.planning = planning;
        this.map = map;
        index = new WorkerIndex([.. planning.Pool.All.Select(candidate => candidate.Worker)]);
        var (heldBytes, leaderQueries) = SumLoads();
        var tolerance = planning.Snapshot.Settings.LoadTolerancePercent;
        bytes = new LoadLevels(planning.Pool.All, heldBytes, tolerance);
        queries = new LoadLevels(planning.Pool.All, leaderQueries, tolerance);
    }

    public static void Plan(MovePlanning planning, LoadMap map)
    {
        if (map.IsKnown && planning.Pool.Count >= 2)
        {
            var planner = new LoadPlanner(planning, map);
            planner.Balance(planner.bytes, MinBytes, planner.MoveBytesAway);
            planner.Balance(planner.queries, IdleMilliQueriesPerSecond, planner.MoveQueriesAway);
        }
    }

    // Repeatedly moves load off the most loaded candidate, until no overloaded candidate has anything to move.
    private void Balance(LoadLevels levels, long minLoad, Func<int, bool> relieve)
    {
        var stuck = new SortedSet<int>();
        while (!planning.IsBalancingLimitReached
            && levels.Descending.FirstOrDefault(one => !stuck.Contains(one), -1) is >= 0 and var donor
            && levels.IsOverloaded(donor)
            && levels[donor] > minLoad)
        {
            if (!relieve(donor))
            {
                stuck.Add(donor);
            }
        }
    }

    private bool MoveBytesAway(int donor)
    {
        var minWeight = Math.Max(bytes.ShareOf(donor) / MinMoveDivisor, 1);
        var offers = FindMovableShards(donor, shard => shard.LeaderId != IdOf(donor) || !map.IsHot(shard.Id))
            .Select(shard => (Shard: shard, Weight: map.BytesOf(shard.Id)))
            .Where(offer => offer.Weight >= minWeight)
            .OrderByDescending(offer => offer.Weight).ThenBy(offer => offer.Shard.LeaderId == IdOf(donor)).ThenBy(offer => offer.Shard.Id)
            .Take(MaxShards).ToArray();
        foreach (var target in bytes.Ascending.Take(MaxTargets))
        {
            if (target == donor || !bytes.ImprovesBalance(donor, target, minWeight))
            {
                break;
            }

            (Shard Shard, long Weight)[]? swapCandidates = null;
            foreach (var (shard, weight) in offers)
            {
                if (HasOneMoreReplica(donor, target))
                {
                    if (bytes.ImprovesBalance(donor, target, weight) && bytes.CanSpare(donor, weight) && IsAllowed(shard, donor, target))
                    {
                        Move(shard, null, donor, target, ExplainBytes(donor));
                        return true;
                    }

                    continue;
                }

                swapCandidates ??= [.. FindMovableShards(target, swap => swap.LeaderId != IdOf(target))
                    .Select(swap => (Shard: swap, Weight: map.BytesOf(swap.Id)))
                    .OrderBy(swap => swap.Weight).ThenBy(swap => swap.Shard.Id).Take(MaxShards)];
                if (FindSwapPartner(swapCandidates, shard, weight, minWeight, donor, target) is { } light)
                {
                    Move(shard, light, donor, target, ExplainBytes(donor));
                    return true;
                }
            }
        }

        return false;
    }

    private Shard? FindSwapPartner(
        (Shard Shard, long Weight)[] swapCandidates, Shard heavy, long weight, long minWeight, int donor, int target)
    {
        foreach (var (light, swap) in swapCandidates)
        {
            if (weight - swap < minWeight)
            {
                return null;
            }

            if (light.Id != heavy.Id
                && bytes.ImprovesBalance(donor, target, weight - swap)
                && bytes.CanSpare(donor, weight - swap)
                && IsAllowed(heavy, donor, target)
                && IsAllowed(light, target, donor)
                && HasRoomForBoth(heavy, light, donor, target))
            {
                return light;
            }
        }

        return null;
    }

    private bool HasRoomForBoth(Shard heavy, Shard light, int donor, int target) =>
        planning.HasRoomForBoth(heavy, light, planning.Pool.All[donor].Worker, planning.Pool.All[target].Worker);

    // The donor has exactly one more replica than the target, so a single move only swaps their replica counts.
    private bool HasOneMoreReplica(int donor, int target)
    {
        var (one, other) = (planning.Pool.All[donor], planning.Pool.All[target]);
        return one.Capacity == other.Capacity && one.Load == other.Load + 1;
    }

    private IEnumerable<Shard> FindMovableShards(int holder, Func<Shard, bool> isWanted)
    {
        var worker = planning.Pool.All[holder].Worker;
        foreach (var id in worker.Shards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (isWanted(shard)
                && planning.IsFree(shard)
                && shard.Replicas.Length == shard.ReplicationFactor
                && shard.Replicas.Contains(worker.Id)
                && planning.Snapshot.CountLive(shard) == shard.Replicas.Length
                && !planning.FindLimit(shard, worker.Id)
                && !CopyRule.NewReplicaMayBeEmpty(planning.Snapshot, shard))
            {
                yield return shard;
            }
        }
    }

    private bool IsAllowed(Shard shard, int donor, int target) =>
        planning.Evaluate(planning.Pool.All[target].Worker, shard, MoveKind.Rebalance, IdOf(donor)) == Verdict.Yes;

    private void Move(Shard heavy, Shard? light, int donor, int target, CodedMessage why)
    {
        var (from, to) = (planning.Pool.All[donor], planning.Pool.All[target]);
        var (heldBytes, queryRate) = (Wording.Bytes(bytes[target]), Wording.Rate(queries[target]));
        planning.AddWithFullReason(
            heavy,
            MoveKind.Rebalance,
            from.Id,
            to,
            light is null
                ? MessageCode.PlanLightTarget.With(why, to.Id, heldBytes, queryRate)
                : MessageCode.PlanExchange.With(why, to.Id, heldBytes, queryRate, light.Id));
        Shift(heavy, donor, target);
        if (light is not null)
        {
            planning.AddWithFullReason(
                light,
                MoveKind.Rebalance,
                to.Id,
                from,
                MessageCode.PlanReturn.With(to.Id, heavy.Id, from.Id));
            Shift(light, target, donor);
        }
    }

    private void Shift(Shard shard, int from, int to)
    {
        bytes.Shift(from, to, map.BytesOf(shard.Id));
        if (shard.LeaderId == IdOf(from))
        {
            var possibleLeaders = shard.Replicas.Select(index.IndexOf).Where(nextLeader => nextLeader >= 0 && nextLeader != from).Append(to);
            queries.Shift(from, possibleLeaders.MaxBy(nextLeader => (queries[nextLeader], nextLeader)), map.MilliQueriesOf(shard.Id));
        }
    }

    private CodedMessage ExplainBytes(int donor) =>
        MessageCode.PlanBytes.With(IdOf(donor), Wording.Bytes(bytes[donor]), Wording.Bytes(bytes.ShareOf(donor)));

    private ulong IdOf(int position) => planning.Pool.All[position].Id;

    // Counts as if all moves in progress and in this plan were done.
    private (long[] Held, long[] Led) SumLoads()
    {
        var heldBytes = new long[planning.Pool.Count];
        var leaderQueries = new long[planning.Pool.Count];
        for (var i = 0; i < map.Shards.Length; i++)
        {
            var shard = map.Shards[i];
            foreach (var replica in shard.Replicas)
            {
                Add(heldBytes, replica == shard.Move?.SourceId ? 0 : replica, map.BytesAt(i));
            }

            Add(heldBytes, shard.Move?.TargetId is { } target && !shard.Replicas.Contains(target) ? target : 0, map.BytesAt(i));
            Add(leaderQueries, shard.PreferredLeaderId == 0 ? shard.LeaderId : shard.PreferredLeaderId, map.MilliQueriesAt(i));
        }

        foreach (var move in planning.Moves)
        {
            Add(heldBytes, move.SourceId, -map.BytesOf(move.ShardId));
            Add(heldBytes, move.TargetId, map.BytesOf(move.ShardId));
        }

        return (heldBytes, leaderQueries);
    }

    private void Add(long[] loads, ulong workerId, long load)
    {
        if (workerId != 0 && index.IndexOf(workerId) is >= 0 and var position)
        {
            loads[position] += load;
        }
    }
}
