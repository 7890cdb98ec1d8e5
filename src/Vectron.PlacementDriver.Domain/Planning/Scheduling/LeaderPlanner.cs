using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Plans leader transfers. Leadership moves from workers that lead many shards or busy shards to workers with less
/// leader load. Only workers that announce <see cref="WorkerCapability.LeaderTransfer"/> can transfer leadership.
/// A transfer is requested by naming a shard's preferred leader, in a <see cref="LeaderPreference"/>.
/// </summary>
/// <remarks>
/// <para>A worker's leader load is the total weight of the shards that it leads. An idle shard weighs 1,000, a shard
/// with the mean query rate 2,000, and a shard with five times that rate 6,000.</para>
/// <para>A shard gets a new leader only if the two workers' loads differ by more than the shard's weight plus a margin.
/// The margin keeps fluctuating query rates from moving leadership back and forth.</para>
/// <para>A replica that may be empty is not chosen as leader. If it already leads, its leadership is transferred
/// regardless of load (see <see cref="ReplicaPermissionTable"/>).</para>
/// </remarks>
public static class LeaderPlanner
{
    private const long BaseWeight = 1_000;

    // As a preferred leader, this id means that the shard has no preference.
    private const ulong NoWorker = 0;

    /// <summary>Plans new leader preferences, and withdraws those whose preferred worker can no longer lead.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="loads">
    /// The load of each shard. If null, the loads are computed from the state. Pass <see cref="LoadMap.None"/> to
    /// balance only the number of leaders.
    /// </param>
    /// <returns>Preferences sorted by leader, then heaviest shard first, then shard id; empty if nothing should change.</returns>
    public static ImmutableArray<LeaderPreference> Plan(PlacementSnapshot snapshot, LoadMap? loads = null)
    {
        var mayTransfer = snapshot.MaySchedule(SchedulingKind.LeaderBalance)
            && snapshot.Workers.Values.Any(CanTransferLeadership);
        if (!mayTransfer)
        {
            return [];
        }

        var shardLoads = loads ?? LoadMap.Of(snapshot);
        var leaderLoads = SumLeaderLoads(snapshot, shardLoads);
        var margin = GetMargin(snapshot, shardLoads, leaderLoads);
        var preferences = ImmutableArray.CreateBuilder<LeaderPreference>();
        foreach (var worker in snapshot.Workers.Values.Where(CanTransferLeadership))
        {
            PlanForLeader(snapshot, worker, shardLoads, leaderLoads, margin, preferences);
        }

        return preferences.ToImmutable();
    }

    private static bool CanTransferLeadership(Worker worker) =>
        worker.IsServing && worker.Capabilities.Contains(WorkerCapability.LeaderTransfer);

    // Sums the loads as if every preferred leader had already taken over.
    private static SortedDictionary<ulong, long> SumLeaderLoads(PlacementSnapshot snapshot, LoadMap shardLoads)
    {
        var leaderLoads = new SortedDictionary<ulong, long>();
        foreach (var shard in snapshot.Shards.Values)
        {
            if (!shard.Retiring && shard.LeaderId != NoWorker)
            {
                var leaderId = HasPendingTransfer(shard) ? shard.PreferredLeaderId : shard.LeaderId;
                leaderLoads[leaderId] = leaderLoads.GetValueOrDefault(leaderId) + GetWeight(shard, shardLoads);
            }
        }

        return leaderLoads;
    }

    private static bool HasPendingTransfer(Shard shard) => shard.PreferredLeaderId != NoWorker;

    private static long GetWeight(Shard shard, LoadMap shardLoads)
    {
        var meanRate = shardLoads.MeanMilliQueriesPerSecond;
        if (meanRate == 0)
        {
            return BaseWeight;
        }

        var queryWeight = BaseWeight * shardLoads.GetMilliQueryRate(shard.Id) / meanRate;
        return BaseWeight + queryWeight;
    }

    // For example, a tolerance of 20 % gives a margin of 10 % of the mean leader load.
    private static long GetMargin(
        PlacementSnapshot snapshot, LoadMap shardLoads, SortedDictionary<ulong, long> leaderLoads)
    {
        if (!shardLoads.HasAnyReports || leaderLoads.Count == 0)
        {
            return 0;
        }

        var meanLoad = leaderLoads.Values.Sum() / leaderLoads.Count;
        var tolerance = meanLoad * snapshot.Settings.LoadTolerancePercent / 100;
        return tolerance / 2;
    }

    // Adds to the preferences, and shifts the weight of each planned transfer in leaderLoads.
    private static void PlanForLeader(
        PlacementSnapshot snapshot,
        Worker leader,
        LoadMap shardLoads,
        SortedDictionary<ulong, long> leaderLoads,
        long margin,
        ImmutableArray<LeaderPreference>.Builder preferences)
    {
        var shards = leader.Shards
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.LeaderId == leader.Id && !shard.Retiring && shard.Move is null)
            .OrderByDescending(shard => shardLoads.GetMilliQueryRate(shard.Id))
            .ThenBy(shard => shard.Id)
            .ToArray();
        var pendingTransfers = shards.Count(HasPendingTransfer);
        foreach (var shard in shards)
        {
            if (HasPendingTransfer(shard))
            {
                if (!CanLead(snapshot, shard, shard.PreferredLeaderId))
                {
                    var withdrawal = new LeaderPreference(shard.Id, shard.Epoch, NoWorker);
                    preferences.Add(withdrawal);
                }

                continue;
            }

            if (pendingTransfers >= snapshot.Settings.MaxMovesPerLeader)
            {
                continue;
            }

            var weight = GetWeight(shard, shardLoads);
            var nextLeaderId = FindNextLeader(snapshot, shard, leaderLoads, minLoadGap: weight + margin);
            if (nextLeaderId != NoWorker)
            {
                preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, nextLeaderId));
                leaderLoads[leader.Id] -= weight;
                leaderLoads[nextLeaderId] = leaderLoads.GetValueOrDefault(nextLeaderId) + weight;
                pendingTransfers++;
            }
        }
    }

    // Returns the least loaded replica to which a transfer is worthwhile, or NoWorker.
    private static ulong FindNextLeader(
        PlacementSnapshot snapshot, Shard shard, SortedDictionary<ulong, long> leaderLoads, long minLoadGap)
    {
        var nextLeaderId = NoWorker;
        var mustStepDown = !HasDataToLead(snapshot, shard, shard.LeaderId);
        foreach (var replicaId in shard.Replicas)
        {
            if (replicaId == shard.LeaderId || !CanStartTransferTo(snapshot, shard, replicaId))
            {
                continue;
            }

            var load = leaderLoads.GetValueOrDefault(replicaId);
            var loadGap = leaderLoads.GetValueOrDefault(shard.LeaderId) - load;
            var isWorthTransfer = mustStepDown || loadGap > minLoadGap;
            var isBestSoFar = nextLeaderId == NoWorker || load < leaderLoads.GetValueOrDefault(nextLeaderId);
            if (isWorthTransfer && isBestSoFar)
            {
                nextLeaderId = replicaId;
            }
        }

        return nextLeaderId;
    }

    private static bool CanStartTransferTo(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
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
    private static bool HasDataToLead(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        if (snapshot.GetReplica(shard, workerId).Copy.Allows(Permission.Lead))
        {
            return true;
        }

        var hasBetterCopy = snapshot.GetReplicas(shard).Any(replica => replica.Copy.Allows(Permission.Lead));
        return !hasBetterCopy;
    }
}
