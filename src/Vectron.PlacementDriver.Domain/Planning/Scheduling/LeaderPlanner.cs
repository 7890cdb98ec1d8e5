using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans leader transfers. Leadership moves from workers that lead many shards or busy shards to workers with less
/// leader load. Only workers that announce <see cref="WorkerCapability.LeaderTransfer"/> can transfer leadership.
/// Planning depends only on the given state and has no side effects.
/// </summary>
/// <remarks>
/// <para>A shard's weight is a base weight plus its query rate relative to the mean, so one hot shard can outweigh
/// several ordinary shards. Leadership is transferred only if the old leader is more loaded than the new leader would
/// be after the transfer. If query rates are known, the difference must exceed a margin. That prevents oscillation,
/// even if reports fluctuate.</para>
/// <para>A replica that may be empty is not chosen as leader. If it already leads, its leadership is transferred
/// regardless of load (see <see cref="ReplicaPermissionTable"/>).</para>
/// </remarks>
public static class LeaderPlanner
{
    private const long BaseWeight = 1_000;

    /// <summary>Plans new leader preferences, and withdraws those whose preferred worker can no longer lead.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">
    /// The load of each shard. If null, the loads are computed from the state. Pass <see cref="LoadMap.None"/> to
    /// balance only the number of leaders.
    /// </param>
    /// <returns>Preferences sorted by leader, then heaviest shard first, then shard id; empty if nothing should change.</returns>
    public static ImmutableArray<LeaderPreference> Plan(PlacementSnapshot snapshot, LoadMap? loads = null)
    {
        if (!snapshot.MaySchedule(SchedulingKind.LeaderBalance)
            || !snapshot.Workers.Values.Any(CanTransferLeadership))
        {
            return [];
        }

        var shardLoads = loads ?? LoadMap.Of(snapshot);
        var leaderLoads = SumLeaderLoads(snapshot, shardLoads);

        // The tolerance is a percentage of the mean leader load. The margin is half of it, so the divisor is 200.
        var margin = shardLoads.HasAnyReports && leaderLoads.Count > 0
            ? leaderLoads.Values.Sum() / leaderLoads.Count * snapshot.Settings.LoadTolerancePercent / 200
            : 0;
        var preferences = ImmutableArray.CreateBuilder<LeaderPreference>();
        foreach (var worker in snapshot.Workers.Values.Where(CanTransferLeadership))
        {
            Plan(snapshot, worker, shardLoads, leaderLoads, margin, preferences);
        }

        return preferences.ToImmutable();
    }

    private static void Plan(
        PlacementSnapshot snapshot,
        Worker leader,
        LoadMap shardLoads,
        SortedDictionary<ulong, long> leaderLoads,
        long margin,
        ImmutableArray<LeaderPreference>.Builder preferences)
    {
        Shard[] shards = [.. leader.Shards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.LeaderId == leader.Id && !shard.Retiring && shard.Move is null)];
        var pendingTransfers = shards.Count(shard => shard.PreferredLeaderId != 0);
        foreach (var shard in shards.OrderByDescending(shard => shardLoads.GetMilliQueryRate(shard.Id)).ThenBy(shard => shard.Id))
        {
            var weight = GetWeight(shard, shardLoads);
            if (shard.PreferredLeaderId != 0)
            {
                if (!CanLead(snapshot, shard, shard.PreferredLeaderId))
                {
                    // Worker id 0 withdraws the preference.
                    preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, 0));
                }

                continue;
            }

            if (pendingTransfers >= snapshot.Settings.MaxMovesPerLeader)
            {
                continue;
            }

            var nextLeaderId = FindNextLeader(snapshot, shard, leaderLoads, weight + margin);
            if (nextLeaderId != 0)
            {
                preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, nextLeaderId));
                leaderLoads[leader.Id] -= weight;
                leaderLoads[nextLeaderId] = leaderLoads.GetValueOrDefault(nextLeaderId) + weight;
                pendingTransfers++;
            }
        }
    }

    // Returns the least loaded replica to which a transfer is worthwhile; 0 for none.
    private static ulong FindNextLeader(
        PlacementSnapshot snapshot, Shard shard, SortedDictionary<ulong, long> leaderLoads, long minLoadGap)
    {
        ulong nextLeaderId = 0;
        var mustStepDown = !HasDataToLead(snapshot, shard, shard.LeaderId);
        foreach (var replicaId in shard.Replicas)
        {
            if (replicaId == shard.LeaderId || !CanTakeOver(snapshot, shard, replicaId))
            {
                continue;
            }

            var load = leaderLoads.GetValueOrDefault(replicaId);
            var isWorthTransfer = mustStepDown || load + minLoadGap < leaderLoads.GetValueOrDefault(shard.LeaderId);
            var isBestSoFar = nextLeaderId == 0 || load < leaderLoads.GetValueOrDefault(nextLeaderId);
            if (isWorthTransfer && isBestSoFar)
            {
                nextLeaderId = replicaId;
            }
        }

        return nextLeaderId;
    }

    private static bool CanTakeOver(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        CanLead(snapshot, shard, workerId)
        && snapshot.Workers[workerId] is { IsDraining: false, IsInMaintenance: false, HasJustRestarted: false };

    // An outsider, whose last report named no leader, cannot lead, because it takes no part in the shard's group.
    private static bool CanLead(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        var replica = snapshot.GetReplica(shard, workerId);
        return replica.OutsideSinceUnixMs is null
            && replica.Health.Allows(Permission.Lead)
            && HasDataToLead(snapshot, shard, workerId);
    }

    // A leader sends its data to members that are far behind. So a replica that might be empty should not lead,
    // unless all the other replicas might be empty too.
    private static bool HasDataToLead(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        snapshot.GetReplica(shard, workerId).Copy.Allows(Permission.Lead)
        || !snapshot.GetReplicas(shard).Any(replica => replica.Copy.Allows(Permission.Lead));

    // Sums the loads as if every preferred leader had already taken over.
    private static SortedDictionary<ulong, long> SumLeaderLoads(PlacementSnapshot snapshot, LoadMap shardLoads)
    {
        var leaderLoads = new SortedDictionary<ulong, long>();
        foreach (var shard in snapshot.Shards.Values)
        {
            if (!shard.Retiring && shard.LeaderId != 0)
            {
                var leader = shard.PreferredLeaderId == 0 ? shard.LeaderId : shard.PreferredLeaderId;
                leaderLoads[leader] = leaderLoads.GetValueOrDefault(leader) + GetWeight(shard, shardLoads);
            }
        }

        return leaderLoads;
    }

    private static long GetWeight(Shard shard, LoadMap shardLoads) => shardLoads.MeanMilliQueriesPerSecond == 0
        ? BaseWeight
        : BaseWeight + (BaseWeight * shardLoads.GetMilliQueryRate(shard.Id) / shardLoads.MeanMilliQueriesPerSecond);

    private static bool CanTransferLeadership(Worker worker) =>
        worker.IsServing && worker.Capabilities.Contains(WorkerCapability.LeaderTransfer);
}
