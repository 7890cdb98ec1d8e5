using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Finds the workers that a running scrub must not search, because a search may crash them, and a shard's majority
/// needs them until another worker is back.
/// </summary>
public static class NeededWorkers
{
    /// <summary>Returns their ids, ascending. No shard is read unless a worker is away or has just started.</summary>
    public static IEnumerable<ulong> Find(PlacementSnapshot snapshot)
    {
        var unsettledWorkers = snapshot.Workers.Values
            .Where(worker => worker is { IsDown: false, IsSearchOnly: false })
            .Where(worker => IsAway(worker) || HasStartedRecently(snapshot, worker));
        var ids = new SortedSet<ulong>();
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. unsettledWorkers]))
        {
            if (!AwaitsReplica(snapshot, shard))
            {
                continue;
            }

            foreach (var replica in snapshot.GetReplicas(shard))
            {
                if (!ids.Contains(replica.WorkerId) && IsNeeded(replica))
                {
                    ids.Add(replica.WorkerId);
                }
            }
        }

        return ids;
    }

    private static bool AwaitsReplica(PlacementSnapshot snapshot, Shard shard) =>
        HealthContext.ShouldCheck(shard) && shard.Bootstrapped && snapshot.GetReplicas(shard).Any(IsExpectedBack);

    // The replica itself need not take part, because it names no leader while its group replaces a stopped one.
    private static bool IsNeeded(Replica replica)
    {
        if (replica is not { IsLive: true, Worker.HasFullSnapshots: false })
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        var othersTakingPart = replicas.Count(static other => other.TakesPart, exceptId: replica.WorkerId);
        var othersAreMajority = 2 * othersTakingPart > replica.Shard.Replicas.Length;
        return !othersAreMajority && replicas.Any(IsExpectedBack, exceptId: replica.WorkerId);
    }

    // Only a stop or a restart counts. A replica that is dead or cut off could pause the scrub for good.
    private static bool IsExpectedBack(Replica replica) =>
        replica is { TakesPart: false, IsDead: false, Worker: { } worker }
        && (IsAway(worker) || MayBeOpening(replica, worker));

    // A replica that opens its data names no leader, like one that is cut off. But it does so from the start.
    private static bool MayBeOpening(Replica replica, Worker worker)
    {
        var uptimeWhenLeavingMs = replica.OutsideSinceUnixMs - worker.RegisteredUnixMs;
        var wasCutOffLater = replica.AppliedIndex > 0 && uptimeWhenLeavingMs > replica.State.Settings.UnhealthyAfterMs;
        return HasStartedRecently(replica.State, worker) && !replica.HasRunSinceCreation && !wasCutOffLater;
    }

    private static bool IsAway(Worker worker) => !worker.IsServing || worker.IsSuspect;

    private static bool HasStartedRecently(IPlacementState state, Worker worker) =>
        state.ClockUnixMs - worker.RegisteredUnixMs < state.Settings.EffectiveDownAfterMs;
}
