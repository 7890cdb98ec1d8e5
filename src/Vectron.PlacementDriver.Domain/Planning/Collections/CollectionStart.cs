using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>
/// Finds out whether the workers have started a new collection. The server holds back the collection's routes until
/// two things have happened:
/// <list type="number">
/// <item>The new shards were delivered to their workers, and have since had time to elect leaders. A shard is delivered
/// in the answer to a worker's heartbeat. See <see cref="FindLastAnswerUnixMs"/>.</item>
/// <item>The workers have dropped the shards of any deleted collection of the same name, and have since had time to
/// stop them. See <see cref="AwaitsDeletion"/> and <see cref="FindNamesWithDroppedShards"/>.</item>
/// </list>
/// </summary>
public static class CollectionStart
{
    // How long the creation of a collection is assumed to take from its timestamp to its commit.
    private const long MaxCommitTimeMs = 1_000;

    // A wait that began at this time has ended.
    private const long LongAgoUnixMs = 0;

    /// <summary>
    /// Finds the start of the server's wait for elections: the last heartbeat answer that delivered a replica which is
    /// still starting.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    /// <returns>
    /// <list type="bullet">
    /// <item>Null if a replica has not been delivered, so the wait has not begun.</item>
    /// <item>The latest time at which that answer can have been sent, by the cluster clock.</item>
    /// <item>0 if no replica is still starting, so the wait is long over.</item>
    /// </list>
    /// </returns>
    public static long? FindLastAnswerUnixMs(PlacementSnapshot snapshot, Collection collection)
    {
        var waitStartUnixMs = LongAgoUnixMs;
        foreach (var id in collection.Routes.ShardIds)
        {
            // Imported and restored shards start at a higher epoch. Their workers already run them.
            var shard = snapshot.Shards[id];
            var isNewShard = shard.Epoch == 1;
            if (!isNewShard)
            {
                continue;
            }

            foreach (var replica in snapshot.GetReplicas(shard))
            {
                if (!CanExpectReportFrom(replica.Worker))
                {
                    continue;
                }

                if (!WasDelivered(replica, collection))
                {
                    return null;
                }

                if (IsStillStarting(replica))
                {
                    waitStartUnixMs = Math.Max(waitStartUnixMs, EstimateDeliveryUnixMs(replica));
                }
            }
        }

        return waitStartUnixMs;
    }

    // A silent or suspect worker may never send another heartbeat. Only an extended (not basic) worker reports which
    // shards it runs.
    private static bool CanExpectReportFrom(Worker? worker) =>
        worker is { Healthy: true, IsSuspect: false } && BasicWorkers.IsExtended(worker);

    // The state does not record deliveries, so look for signs of a heartbeat since the collection was created.
    private static bool WasDelivered(in Replica replica, Collection collection)
    {
        var worker = replica.Worker!;
        if (!worker.IsServing)
        {
            // The worker has just started, and its first heartbeat is still to come.
            return false;
        }

        if (WasMissingFromLastHeartbeat(replica))
        {
            // The answer to that heartbeat delivered the shard.
            return true;
        }

        var hasNamedLeader = replica.LeaderView != 0;
        if (hasNamedLeader || replica.Shard.StartedBy.Contains(replica.WorkerId))
        {
            return true;
        }

        // A heartbeat just after the creation may have been answered from a state without the collection.
        var committedByUnixMs = collection.CreatedUnixMs + MaxCommitTimeMs;
        return worker.LastHeartbeatUnixMs >= committedByUnixMs;
    }

    // A new replica counts as stopped while its worker's heartbeats do not list it yet.
    private static bool WasMissingFromLastHeartbeat(in Replica replica) => replica.IsStopped;

    private static bool IsStillStarting(in Replica replica)
    {
        var awaitsFirstLeader = !replica.Shard.Bootstrapped;
        return WasMissingFromLastHeartbeat(replica) || awaitsFirstLeader;
    }

    private static long EstimateDeliveryUnixMs(in Replica replica)
    {
        var worker = replica.Worker!;
        if (WasMissingFromLastHeartbeat(replica))
        {
            // Use the first heartbeat that lacked the shard. If the worker has restarted since, the wait starts over.
            return Math.Max(replica.StoppedSinceUnixMs, worker.RegisteredUnixMs);
        }

        // The shard was delivered by the last heartbeat at the latest.
        return worker.LastHeartbeatUnixMs;
    }

    /// <summary>
    /// Whether a worker in the collection's routes still runs shards of a deleted collection of the same name, and will
    /// drop those shards within seconds.
    /// </summary>
    /// <inheritdoc cref="FindLastAnswerUnixMs" path="/param"/>
    public static bool AwaitsDeletion(PlacementSnapshot snapshot, Collection collection) =>
        CollectionStatus.FindWorkersWithDeletedShards(snapshot, collection).Any(BasicWorkers.IsExtended);

    /// <summary>
    /// Finds the collections for which one log entry shows that a worker has dropped a shard of a deleted collection of
    /// the same name. The server notes the time, and holds back their routes while that shard may still be stopping.
    /// </summary>
    /// <param name="snapshot">The state after the entry.</param>
    /// <param name="changes">The changes that the entry made.</param>
    public static IEnumerable<string> FindNamesWithDroppedShards(PlacementSnapshot snapshot, StateChanges changes) =>
        FindDroppedShards(changes)
            .Where(shard => ShardRetirement.IsSuperseded(snapshot, shard))
            .Select(shard => shard.Collection)
            .Distinct();

    private static IEnumerable<Shard> FindDroppedShards(StateChanges changes)
    {
        foreach (var (oldShard, newShard) in changes.Shards)
        {
            if (oldShard is { Retiring: true } && HasNewRelease(oldShard, newShard))
            {
                yield return oldShard;
            }
        }

        // LastShard is a deleted shard that the worker still runs, because workers ignore an empty assignment list.
        foreach (var (oldWorker, newWorker) in changes.Workers)
        {
            if (oldWorker is { LastShard: not null } && newWorker is { LastShard: null })
            {
                yield return oldWorker.LastShard;
            }
        }
    }

    // A retiring shard that has left the state counts as released too.
    private static bool HasNewRelease(Shard oldShard, Shard? newShard) =>
        newShard is null || newShard.ReleasedBy != oldShard.ReleasedBy;
}
