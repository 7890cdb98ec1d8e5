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
    /// <returns>Preferences by leader, the heaviest shards first, then by id; empty when nothing should change.</returns>
    public static ImmutableArray<LeaderPreference> Plan(PlacementSnapshot snapshot, LoadMap? loads = null)
    {
        if (!snapshot.MaySchedule(SchedulingKind.LeaderBalance)
            || !snapshot.Workers.Values.Any(CanHandOver))
        {
            return [];
        }

        var weights = loads ?? LoadMap.Of(snapshot);
        var led = Weigh(snapshot, weights);
        var margin = weights.IsKnown && led.Count > 0
            ? led.Values.Sum() / led.Count * snapshot.Settings.LoadTolerancePercent / 200
            : 0;
        var wishes = ImmutableArray.CreateBuilder<LeaderPreference>();
        foreach (var worker in snapshot.Workers.Values.Where(CanHandOver))
        {
            Plan(snapshot, worker, weights, led, margin, wishes);
        }

        return wishes.ToImmutable();
    }

    private static void Plan(
        PlacementSnapshot snapshot,
        Worker leader,
        LoadMap weights,
        SortedDictionary<ulong, long> led,
        long margin,
        ImmutableArray<LeaderPreference>.Builder wishes)
    {
        Shard[] shards = [.. leader.Shards.Select(id => snapshot.Shards[id])
            .Where(shard => shard.LeaderId == leader.Id && !shard.Retiring && shard.Move is null)];
        var pending = shards.Count(shard => shard.PreferredLeaderId != 0);
        foreach (var shard in shards.OrderByDescending(shard => weights.MilliQueriesOf(shard.Id)).ThenBy(shard => shard.Id))
        {
            var weight = WeightOf(shard, weights);
            if (shard.PreferredLeaderId is not 0 and var wished)
            {
                if (!CanLead(snapshot, shard, wished))
                {
                    wishes.Add(new LeaderPreference(shard.Id, shard.Epoch, 0));
                }
            }
            else if (pending < snapshot.Settings.MaxMovesPerLeader
                && FindHeir(snapshot, shard, led, weight + margin) is var heir and not 0)
            {
                wishes.Add(new LeaderPreference(shard.Id, shard.Epoch, heir));
                led[leader.Id] -= weight;
                led[heir] = led.GetValueOrDefault(heir) + weight;
                pending++;
            }
        }
    }

    private static ulong FindHeir(
        PlacementSnapshot snapshot, Shard shard, SortedDictionary<ulong, long> led, long needed)
    {
        ulong heir = 0;
        var hasToGo = !HasCopyToLead(snapshot, shard, shard.LeaderId);
        foreach (var replica in shard.Replicas)
        {
            if (replica != shard.LeaderId
                && CanLead(snapshot, shard, replica)
                && snapshot.Workers[replica] is { IsDraining: false, IsInMaintenance: false, EarlierIndexes: null }
                && (hasToGo || led.GetValueOrDefault(replica) + needed < led.GetValueOrDefault(shard.LeaderId))
                && (heir == 0 || led.GetValueOrDefault(replica) < led.GetValueOrDefault(heir)))
            {
                heir = replica;
            }
        }

        return heir;
    }

    private static bool CanLead(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        HealthOf.Replica(snapshot, shard, workerId).Allows(Permission.Lead) && HasCopyToLead(snapshot, shard, workerId);

    // A leader sends its data to members that are far behind. So a replica that may be empty should lead only if every
    // replica may be empty.
    private static bool HasCopyToLead(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        HealthOf.Copy(snapshot, shard, workerId).Allows(Permission.Lead)
        || !shard.Replicas.Any(id => HealthOf.Copy(snapshot, shard, id).Allows(Permission.Lead));

    // Counts as if every preference had already taken effect.
    private static SortedDictionary<ulong, long> Weigh(PlacementSnapshot snapshot, LoadMap weights)
    {
        var led = new SortedDictionary<ulong, long>();
        foreach (var shard in snapshot.Shards.Values)
        {
            if (!shard.Retiring && shard.LeaderId != 0)
            {
                var leader = shard.PreferredLeaderId == 0 ? shard.LeaderId : shard.PreferredLeaderId;
                led[leader] = led.GetValueOrDefault(leader) + WeightOf(shard, weights);
            }
        }

        return led;
    }

    private static long WeightOf(Shard shard, LoadMap weights) => weights.MeanMilliQueriesPerSecond == 0
        ? Unit
        : Unit + (Unit * weights.MilliQueriesOf(shard.Id) / weights.MeanMilliQueriesPerSecond);

    private static bool CanHandOver(Worker worker) =>
        worker.IsServing && worker.Capabilities.Contains(WorkerCapability.LeaderTransfer);
}
