using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>
/// Finds out whether the workers have started a new collection. A worker learns of the collection in the answer to its
/// next heartbeat. Suspect workers are not waited for, because they may never send that heartbeat. Neither are basic
/// workers, because they do not report which shards they run.
/// </summary>
public static class CollectionStart
{
    // A heartbeat is assumed to have delivered the new shards only if it came at least this long after the creation. An
    // earlier heartbeat that needed no log entry may have been answered before the creation was committed.
    private const long MaxCommitTimeMs = 1_000;

    /// <summary>
    /// Finds the time by which all members of the collection's shards had got those shards in their assignment lists.
    /// </summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="collection">A collection of that state.</param>
    /// <returns>
    /// The time by the cluster clock, or an upper bound if the exact time is unknown. Null if a member has not got its
    /// shards yet. 0 if nothing is left to wait for, because all members run the shards and each shard has a leader.
    /// </returns>
    public static long? FindLastAnswerUnixMs(PlacementSnapshot snapshot, Collection collection)
    {
        var lastAnswerUnixMs = 0L;
        foreach (var id in collection.Routes.ShardIds)
        {
            // Imported and restored shards start at a higher epoch. Their workers already run them.
            if (snapshot.Shards[id] is not { Epoch: 1 } shard)
            {
                continue;
            }

            foreach (var replica in snapshot.GetReplicas(shard))
            {
                if (replica.Worker is not { Healthy: true, IsSuspect: false } worker || !BasicWorkers.IsExtended(worker))
                {
                    continue;
                }

                if (FindAnswerUnixMs(replica, worker, collection) is not { } answerUnixMs)
                {
                    return null;
                }

                lastAnswerUnixMs = Math.Max(lastAnswerUnixMs, answerUnixMs);
            }
        }

        return lastAnswerUnixMs;
    }

    /// <summary>
    /// Whether a worker in the collection's routes still runs shards of a deleted collection of the same name, and will
    /// drop those shards within seconds.
    /// </summary>
    /// <inheritdoc cref="FindLastAnswerUnixMs" path="/param"/>
    public static bool AwaitsDeletion(PlacementSnapshot snapshot, Collection collection) =>
        CollectionStatus.FindWorkersWithDeletedShards(snapshot, collection).Any(BasicWorkers.IsExtended);

    /// <summary>
    /// Finds the collection names that were deleted and created again, and for which a log entry records that a worker
    /// has dropped a shard of the deleted collection.
    /// </summary>
    /// <param name="snapshot">The state after the entry.</param>
    /// <param name="changes">The changes that the entry made.</param>
    public static IEnumerable<string> FindNamesWithDroppedShards(PlacementSnapshot snapshot, StateChanges changes)
    {
        // A worker drops a shard in one of two ways: it is added to the shard's ReleasedBy, or its LastShard is
        // cleared. LastShard is a deleted shard that the worker still runs, because workers ignore an empty assignment
        // list.
        var releasedShards = changes.Shards
            .Where(change => change.Before is { Retiring: true } old && old.ReleasedBy != change.After?.ReleasedBy)
            .Select(change => change.Before);
        var droppedLastShards = changes.Workers
            .Where(change => change.After is { LastShard: null })
            .Select(change => change.Before?.LastShard);
        return releasedShards.Concat(droppedLastShards)
            .Where(shard => shard is not null && ShardRetirement.IsSuperseded(snapshot, shard))
            .Select(shard => shard!.Collection)
            .Distinct();
    }

    // Returns the time by which a member had got the shard in its assignment list; null if it has not got it yet.
    private static long? FindAnswerUnixMs(in Replica replica, Worker worker, Collection collection)
    {
        if (!worker.IsServing)
        {
            return null;
        }

        // A stopped replica was missing from a heartbeat, and the answer to that heartbeat listed the shard.
        if (replica.IsStopped)
        {
            return Math.Max(replica.StoppedSinceUnixMs, worker.RegisteredUnixMs);
        }

        // Only a heartbeat can show that a replica is stopped. So "not stopped" proves nothing until the worker has
        // sent one since the creation.
        if (!HasReportedSinceCreation(replica, collection))
        {
            return null;
        }

        // The member runs the shard. Once the shard has elected a leader, 0 says that nothing is left to wait for.
        return replica.Shard.Bootstrapped ? 0 : worker.LastHeartbeatUnixMs;
    }

    private static bool HasReportedSinceCreation(in Replica replica, Collection collection) =>
        replica.LeaderView != 0
        || replica.Shard.StartedBy.Contains(replica.WorkerId)
        || replica.Worker!.LastHeartbeatUnixMs >= collection.CreatedUnixMs + MaxCommitTimeMs;
}
