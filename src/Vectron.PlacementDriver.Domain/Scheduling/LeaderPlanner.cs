using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans leader transfers, from workers that lead many or busy shards to replicas with less leader load. Only workers
/// that announce <see cref="WorkerCapability.LeaderTransfer"/> can transfer leadership. A pure function of one state.
/// </summary>
/// <remarks>
/// A shard's weight is one unit plus its query rate relative to the mean, so a hot shard weighs as much as many others.
/// Leadership is transferred only if the old leader is still more loaded than the new leader afterwards. If query rates
/// are known, the difference must exceed a margin. That prevents oscillation, even if reports fluctuate. A replica that
/// may be empty never becomes leader, and is replaced as leader regardless of load (see <see cref="HealthTable"/>).
/// </remarks>
public static class LeaderPlanner
{
    private const long Unit = 1_000;

    /// <summary>Plans the next leader preferences, and withdraws those that no longer make sense.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">
    /// The loads of the shards of that state; null to compute them, <see cref="LoadMap.None"/> to balance only the
    /// number of leaders.
    /// </param>
    /// <returns>Preferences sorted by leader, then heaviest shard first, then shard id; empty if nothing should change.</returns>
    public static ImmutableArray<LeaderPreference> Plan(PlacementSnapshot snapshot, LoadMap? loads = null)
    {
        if (!snapshot.MaySchedule(SchedulingKind.LeaderBalance)
            || !snapshot.Workers.Values.Any(CanTransferLeadership))
        {
            return [];
        }

        var weights = loads ?? LoadMap.Of(snapshot);
        var leaderLoads = SumLeaderLoads(snapshot, weights);
        var margin = weights.IsKnown && leaderLoads.Count > 0
            ? leaderLoads.Values.Sum() / leaderLoads.Count * snapshot.Settings.LoadTolerancePercent / 200
            : 0;
        var preferences = ImmutableArray.CreateBuilder<LeaderPreference>();
        foreach (var worker in snapshot.Workers.Values.Where(CanTransferLeadership))
        {
            Plan(snapshot, worker, weights, leaderLoads, margin, preferences);
        }

        return preferences.ToImmutable();
    }

    private static void Plan(
        PlacementSnapshot snapshot,
        Worker leader,
        LoadMap weights,
        SortedDictionary<ulong, long> leaderLoads,
        long margin,
        ImmutableArray<LeaderPreference>.Builder preferences)
    {
        Shard[] shards = [.. leader.Shards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.LeaderId == leader.Id && !shard.Retiring && shard.Move is null)];
        var pending = shards.Count(shard => shard.PreferredLeaderId != 0);
        foreach (var shard in shards.OrderByDescending(shard => weights.MilliQueriesOf(shard.Id)).ThenBy(shard => shard.Id))
        {
            var weight = WeightOf(shard, weights);
            if (shard.PreferredLeaderId is not 0 and var preferredId)
            {
                if (!CanLead(snapshot, shard, preferredId))
                {
                    preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, 0));
                }
            }
            else if (pending < snapshot.Settings.MaxMovesPerLeader
                && FindNextLeader(snapshot, shard, leaderLoads, weight + margin) is var nextLeader and not 0)
            {
                preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, nextLeader));
                leaderLoads[leader.Id] -= weight;
                leaderLoads[nextLeader] = leaderLoads.GetValueOrDefault(nextLeader) + weight;
                pending++;
            }
        }
    }

    private static ulong FindNextLeader(
        PlacementSnapshot snapshot, Shard shard, SortedDictionary<ulong, long> leaderLoads, long minLoadGap)
    {
        ulong nextLeader = 0;
        var mustStepDown = !IsCopyFitToLead(snapshot, shard, shard.LeaderId);
        foreach (var replica in shard.Replicas)
        {
            if (replica != shard.LeaderId
                && CanLead(snapshot, shard, replica)
                && snapshot.Workers[replica] is { IsDraining: false, IsInMaintenance: false, EarlierIndexes: null }
                && (mustStepDown || leaderLoads.GetValueOrDefault(replica) + minLoadGap < leaderLoads.GetValueOrDefault(shard.LeaderId))
                && (nextLeader == 0 || leaderLoads.GetValueOrDefault(replica) < leaderLoads.GetValueOrDefault(nextLeader)))
            {
                nextLeader = replica;
            }
        }

        return nextLeader;
    }

    private static bool CanLead(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        HealthOf.Replica(snapshot, shard, workerId).Allows(Permission.Lead) && IsCopyFitToLead(snapshot, shard, workerId);

    // A leader sends its data to members that are far behind. So a replica that may be empty should lead only if every
    // replica may be empty.
    private static bool IsCopyFitToLead(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        HealthOf.Copy(snapshot, shard, workerId).Allows(Permission.Lead)
        || !shard.Replicas.Any(id => HealthOf.Copy(snapshot, shard, id).Allows(Permission.Lead));

    // Counts as if every preference had already taken effect.
    private static SortedDictionary<ulong, long> SumLeaderLoads(PlacementSnapshot snapshot, LoadMap weights)
    {
        var leaderLoads = new SortedDictionary<ulong, long>();
        foreach (var shard in snapshot.Shards.Values)
        {
            if (!shard.Retiring && shard.LeaderId != 0)
            {
                var leader = shard.PreferredLeaderId == 0 ? shard.LeaderId : shard.PreferredLeaderId;
                leaderLoads[leader] = leaderLoads.GetValueOrDefault(leader) + WeightOf(shard, weights);
            }
        }

        return leaderLoads;
    }

    private static long WeightOf(Shard shard, LoadMap weights) => weights.MeanMilliQueriesPerSecond == 0
        ? Unit
        : Unit + (Unit * weights.MilliQueriesOf(shard.Id) / weights.MeanMilliQueriesPerSecond);

    private static bool CanTransferLeadership(Worker worker) =>
        worker.IsServing && worker.Capabilities.Contains(WorkerCapability.LeaderTransfer);
}
