using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Collections;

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
    /// Finds the last heartbeat answer that delivered a replica which is still starting. The server's wait for
    /// elections begins with that answer.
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
        var lastAnswerUnixMs = LongAgoUnixMs;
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

                if (!HasHeartbeatSinceCreation(replica, collection))
                {
                    return null;
                }

                lastAnswerUnixMs = Math.Max(lastAnswerUnixMs, EstimateAnswerUnixMs(replica));
            }
        }

        return lastAnswerUnixMs;
    }

    // A silent or suspect worker may never send another heartbeat. Only an extended (not basic) worker reports which
    // shards it runs.
    private static bool CanExpectReportFrom(Worker? worker) =>
        worker is { Healthy: true, IsSuspect: false } && BasicWorkers.IsExtended(worker);

    // The state does not record deliveries. But the answer to any heartbeat since the creation has delivered the shard.
    private static bool HasHeartbeatSinceCreation(in Replica replica, Collection collection)
    {
        var worker = replica.Worker!;
        if (!worker.IsServing)
        {
            // The worker has just started, and its first heartbeat is still to come.
            return false;
        }

        // Only a heartbeat since the creation can show that the replica does not run yet, names a leader, or started.
        if (replica.IsStopped || replica.LeaderView != 0 || replica.Shard.StartedBy.Contains(replica.WorkerId))
        {
            return true;
        }

        // A heartbeat just after the creation may have been answered from a state without the collection.
        var committedByUnixMs = collection.CreatedUnixMs + MaxCommitTimeMs;
        return worker.LastHeartbeatUnixMs >= committedByUnixMs;
    }

    private static long EstimateAnswerUnixMs(in Replica replica)
    {
        var worker = replica.Worker!;
        if (replica.IsStopped)
        {
            // The replica does not run yet. It was delivered in the answer to the first heartbeat that lacked it. If
            // the worker has restarted since, the wait starts over.
            return Math.Max(replica.StoppedSinceUnixMs, worker.RegisteredUnixMs);
        }

        // A running replica is still starting until its shard has had a leader.
        var isStillStarting = !replica.Shard.Bootstrapped;
        return isStillStarting ? worker.LastHeartbeatUnixMs : LongAgoUnixMs;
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
        DroppedShards.Find(changes)
            .Where(shard => ShardRetirement.IsSuperseded(snapshot, shard))
            .Select(shard => shard.Collection)
            .Distinct();
}
