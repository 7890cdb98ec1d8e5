using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Plans leader transfers. Leadership moves from workers that lead many shards or busy shards to workers with less
/// leader load. Only workers that announce <see cref="WorkerCapability.LeaderTransfer"/> can transfer leadership.
/// A transfer is requested by naming a shard's preferred leader, in a <see cref="LeaderPreference"/>.
/// </summary>
public static class LeaderPlanner
{
    // As a preferred leader, this id means that the shard has no preference.
    private const ulong NoWorker = 0;

    // A transfer takes a few heartbeats, and holds up its shard's writes for up to a second.
    private const int MaxPendingTransfers = 10;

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
            && snapshot.Workers.Values.Any(CanGiveUpLeadership);
        if (!mayTransfer)
        {
            return [];
        }

        var shardLoads = loads ?? LoadMap.Of(snapshot);
        var leaderLoads = new LeaderLoads(snapshot, shardLoads);
        var preferences = ImmutableArray.CreateBuilder<LeaderPreference>();
        foreach (var worker in snapshot.Workers.Values.Where(CanGiveUpLeadership))
        {
            PlanForLeader(snapshot, worker, shardLoads, leaderLoads, preferences);
        }

        return preferences.ToImmutable();
    }

    private static bool CanGiveUpLeadership(Worker worker) =>
        worker.IsServing && worker.Capabilities.Contains(WorkerCapability.LeaderTransfer);

    private static bool HasPendingTransfer(Shard shard) => shard.PreferredLeaderId != NoWorker;

    // Adds to the preferences, and counts each planned transfer in leaderLoads.
    private static void PlanForLeader(
        PlacementSnapshot snapshot,
        Worker leader,
        LoadMap shardLoads,
        LeaderLoads leaderLoads,
        ImmutableArray<LeaderPreference>.Builder preferences)
    {
        var shards = leader.Shards
            .Select(id => snapshot.Shards[id])
            .Where(shard => shard.LeaderId == leader.Id && shard is { Retiring: false, Move: null, ReshapeId: 0 })
            .OrderByDescending(shard => shardLoads.GetMilliQueryRate(shard.Id))
            .ThenBy(shard => shard.Id)
            .ToArray();
        var pendingTransfers = shards.Count(HasPendingTransfer);
        foreach (var shard in shards)
        {
            if (HasPendingTransfer(shard))
            {
                WithdrawIfImpossible(snapshot, shard, preferences);
            }
            else if (pendingTransfers < MaxPendingTransfers)
            {
                var nextLeaderId = FindNextLeader(snapshot, shard, leaderLoads);
                if (nextLeaderId != NoWorker)
                {
                    preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, nextLeaderId));
                    leaderLoads.AddTransfer(shard, nextLeaderId);
                    pendingTransfers++;
                }
            }
        }
    }

    private static void WithdrawIfImpossible(
        PlacementSnapshot snapshot, Shard shard, ImmutableArray<LeaderPreference>.Builder preferences)
    {
        if (!CanLead(snapshot, shard, shard.PreferredLeaderId))
        {
            preferences.Add(new LeaderPreference(shard.Id, shard.Epoch, NoWorker));
        }
    }

    // Returns the least loaded replica to which a transfer is worthwhile, or NoWorker.
    private static ulong FindNextLeader(PlacementSnapshot snapshot, Shard shard, LeaderLoads leaderLoads)
    {
        var minLoadGap = leaderLoads.GetMinLoadGap(shard);
        var nextLeaderId = NoWorker;
        var mustStepDown = IsOutrankedByBetterCopy(snapshot, shard, shard.LeaderId);
        foreach (var replicaId in shard.Replicas)
        {
            if (replicaId == shard.LeaderId || !CanStartTransferTo(snapshot, shard, replicaId, mustStepDown))
            {
                continue;
            }

            var load = leaderLoads.GetLoad(replicaId);
            var loadGap = leaderLoads.GetLoad(shard.LeaderId) - load;
            var isWorthTransfer = mustStepDown || loadGap > minLoadGap;
            var isBestSoFar = nextLeaderId == NoWorker || load < leaderLoads.GetLoad(nextLeaderId);
            if (isWorthTransfer && isBestSoFar)
            {
                nextLeaderId = replicaId;
            }
        }

        return nextLeaderId;
    }

    // Starting a transfer asks more of a worker than keeping a pending one, for which CanLead is enough. A damaged
    // leader holds up the drains of the others, so it hands over even to one of those.
    private static bool CanStartTransferTo(
        PlacementSnapshot snapshot, Shard shard, ulong workerId, bool mustStepDown) =>
        CanLead(snapshot, shard, workerId)
        && snapshot.Workers[workerId] is { IsInMaintenance: false, HasJustRestarted: false } worker
        && (mustStepDown || !worker.IsDraining);

    private static bool CanLead(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        var replica = snapshot.GetReplica(shard, workerId);
        var isOutsider = replica.OutsideSinceUnixMs is not null;
        return !isOutsider
            && replica is { IsBehind: false, IsLearner: false, Worker.IsSuspect: false }
            && replica.Health.Allows(Permission.Lead)
            && !IsOutrankedByBetterCopy(snapshot, shard, workerId);
    }

    // A leader sends its data to members that are far behind. So a replica that might be empty should not lead,
    // unless all the other replicas might be empty too.
    private static bool IsOutrankedByBetterCopy(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        !HasCopyFitToLead(snapshot.GetReplica(shard, workerId))
        && snapshot.GetReplicas(shard).Any(HasCopyFitToLead);

    private static bool HasCopyFitToLead(Replica replica) =>
        replica.Copy.Allows(Permission.Lead)
        && !replica.HasOutlyingCount
        && RepairConsent.FindDamagedId(replica.Shard) != replica.WorkerId;
}
