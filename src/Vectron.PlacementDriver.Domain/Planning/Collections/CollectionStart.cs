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

    // Stands in for the time of an answer that no longer matters. It is earlier than every real time.
    private const long NothingToWaitFor = 0;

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
        var lastAnswerUnixMs = NothingToWaitFor;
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
                if (!ShouldWaitFor(replica.Worker))
                {
                    continue;
                }

                if (FindAnswerUnixMs(replica, collection) is not { } answerUnixMs)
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
    /// Finds the names of the deleted collections of which a worker has dropped a shard in one log entry. A name counts
    /// only if a new collection has taken it.
    /// </summary>
    /// <param name="snapshot">The state after the entry.</param>
    /// <param name="changes">The changes that the entry made.</param>
    public static IEnumerable<string> FindNamesWithDroppedShards(PlacementSnapshot snapshot, StateChanges changes) =>
        FindDroppedShards(changes)
            .Where(shard => ShardRetirement.IsSuperseded(snapshot, shard))
            .Select(shard => shard.Collection)
            .Distinct();

    private static bool ShouldWaitFor(Worker? worker) =>
        worker is { Healthy: true, IsSuspect: false } && BasicWorkers.IsExtended(worker);

    // Returns the time by which a member had got the shard in its assignment list; null if that has yet to happen.
    private static long? FindAnswerUnixMs(in Replica replica, Collection collection)
    {
        var worker = replica.Worker!;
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

        // The member runs the shard, so only the shard's first election can be left to wait for.
        return replica.Shard.Bootstrapped ? NothingToWaitFor : worker.LastHeartbeatUnixMs;
    }

    private static bool HasReportedSinceCreation(in Replica replica, Collection collection)
    {
        var hasNamedLeader = replica.LeaderView != 0;
        if (hasNamedLeader || replica.Shard.StartedBy.Contains(replica.WorkerId))
        {
            return true;
        }

        var committedByUnixMs = collection.CreatedUnixMs + MaxCommitTimeMs;
        return replica.Worker!.LastHeartbeatUnixMs >= committedByUnixMs;
    }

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
