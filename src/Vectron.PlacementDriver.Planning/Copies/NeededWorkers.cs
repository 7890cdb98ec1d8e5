using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>
/// Finds the workers that a running scrub must not search, because a search may crash an unchanged worker. A worker is
/// needed if one of its shards is waiting for another replica to return, and would have no majority without this
/// worker. A worker that announces full snapshots does not have that defect, so it is never listed.
/// </summary>
/// <remarks>For example, a shard is on workers 1, 2 and 3. While worker 3 restarts, 1 and 2 are needed.</remarks>
public static class NeededWorkers
{
    /// <summary>
    /// Returns the ids of the needed workers in ascending order. Reads no shard unless some worker is away or has just
    /// started.
    /// </summary>
    public static IEnumerable<ulong> Find(PlacementSnapshot snapshot)
    {
        var unsettledWorkers = snapshot.Workers.Values
            .Where(worker => worker is { IsDown: false, IsSearchOnly: false })
            .Where(worker => IsAway(worker) || HasStartedRecently(snapshot, worker));
        var ids = new SortedSet<ulong>();
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. unsettledWorkers]))
        {
            if (!AwaitsAnyReplica(snapshot, shard))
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

    private static bool AwaitsAnyReplica(PlacementSnapshot snapshot, Shard shard) =>
        HealthContext.ShouldCheck(shard) && shard.Bootstrapped && snapshot.GetReplicas(shard).Any(IsExpectedBack);

    private static bool IsNeeded(Replica replica)
    {
        // A live replica can be needed even if it does not take part, as while its group elects a new leader.
        var couldCrash = replica is { IsLive: true, Worker.HasFullSnapshots: false };
        if (!couldCrash || AreOthersMajority(replica))
        {
            return false;
        }

        // The replica of a suspect worker can be both live and expected back. It is not needed for its own return.
        return replica.State.GetReplicas(replica.Shard).Any(IsExpectedBack, exceptId: replica.WorkerId);
    }

    private static bool AreOthersMajority(Replica replica) =>
        replica.State.IsMajority(replica.Shard, other => other.WorkerId != replica.WorkerId && other.TakesPart);

    // A replica is expected back only if its worker is away or has just restarted. Waiting for a replica that is
    // dead, or cut off or removed from its group, could pause the scrub for good.
    private static bool IsExpectedBack(Replica replica)
    {
        if (replica.TakesPart || replica.IsDead)
        {
            return false;
        }

        if (RemovedReplicas.Include(replica.Shard, replica.WorkerId))
        {
            return false;
        }

        // A replica without a worker is dead, so this replica has a worker.
        var worker = replica.Worker!;
        return IsAway(worker) || MayBeOpening(replica, worker);
    }

    private static bool IsAway(Worker worker) => !worker.IsServing || worker.IsSuspect;

    // Whether a replica may still be opening its data after a restart.
    private static bool MayBeOpening(Replica replica, Worker worker)
    {
        if (!HasStartedRecently(replica.State, worker))
        {
            return false;
        }

        // A shard that was created after the worker started has no old data to open.
        var hasOldData = !replica.HasWorkerRunSinceCreation;
        return hasOldData && !IsKnownToHaveOpened(replica, worker);
    }

    private static bool HasStartedRecently(IPlacementState state, Worker worker)
    {
        var recentPeriodMs = state.Settings.EffectiveDownAfterMs;
        return GetUptimeMs(worker, atUnixMs: state.ClockUnixMs) < recentPeriodMs;
    }

    // A replica that has applied a write, and lost its leader only after the worker's startup, was already open.
    private static bool IsKnownToHaveOpened(Replica replica, Worker worker)
    {
        if (replica.OutsideSinceUnixMs is not { } leaderLostUnixMs)
        {
            // No report says that the replica has lost its leader.
            return false;
        }

        var hasAppliedWrite = replica.AppliedIndex > 0;
        var assumedStartupMs = replica.State.Settings.UnhealthyAfterMs;
        return hasAppliedWrite && GetUptimeMs(worker, atUnixMs: leaderLostUnixMs) > assumedStartupMs;
    }

    // A worker registers whenever it starts.
    private static long GetUptimeMs(Worker worker, long atUnixMs) => atUnixMs - worker.RegisteredUnixMs;
}
