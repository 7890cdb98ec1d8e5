using System.Collections.Concurrent;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Decides for how long the routes of a new collection are held back. Routes wait until the workers have stopped the
/// shards of any deleted collection with the same name, and the new shards have had time to elect leaders. Both waits
/// have a time limit. The decision uses only the replicated state, so it does not matter which nodes the workers and
/// gateways call.
/// </summary>
internal sealed class NewCollections
{
    // A group elects its leader within a second after a majority has started.
    private const long ElectionMs = 1_000;

    // The time that a worker needs to stop a shard, once it has an assignment list without that shard.
    private const long StopMs = 500;

    // The wait for deleted shards may last this much longer than the wait for new shards. A worker needs one more
    // heartbeat to release a deleted shard than to learn of a new shard.
    private const long HeartbeatIntervalMs = 5_000;

    // The key is the collection's lowest shard id, because a later collection can reuse the name.
    private readonly ConcurrentDictionary<ulong, Progress> progressByShardId = [];
    private readonly TimeProvider time;
    private readonly long startTimestamp;
    private readonly long startLimitMs;
    private readonly long deletionLimitMs;
    private long clockOffsetMs;
    private long allHoldsEndUnixMs;
    private long nextPruningUnixMs;

    /// <summary>Subscribes to this node's state changes, unless the wait is turned off.</summary>
    public NewCollections(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time)
    {
        (this.time, startTimestamp) = (time, time.GetTimestamp());
        startLimitMs = (long)options.FirstRoutesWait.TotalMilliseconds;
        deletionLimitMs = startLimitMs + HeartbeatIntervalMs;
        if (startLimitMs > 0)
        {
            replication.Observe(Record);
        }
    }

    // Continues the cluster clock with this node's monotonic clock, so the nodes' wall clocks need not agree.
    private long NowUnixMs => Volatile.Read(ref clockOffsetMs) + ElapsedMs;

    private long ElapsedMs => (long)time.GetElapsedTime(startTimestamp).TotalMilliseconds;

    /// <summary>Finds why a collection's routes must wait now. Costs one comparison while no collection is new.</summary>
    public RouteHold FindHold(PlacementSnapshot snapshot, string name)
    {
        if (snapshot.ClockUnixMs >= Volatile.Read(ref allHoldsEndUnixMs))
        {
            return RouteHold.None;
        }

        var progress = FindProgress(snapshot.FindCollection(name));
        if (progress is null || progress.IsDone)
        {
            return RouteHold.None;
        }

        return FindHold(snapshot, snapshot.Collections[name], progress);
    }

    private RouteHold FindHold(PlacementSnapshot snapshot, Collection collection, Progress progress)
    {
        lock (progress)
        {
            // Many calls may wait for one collection, so each state is examined once.
            if (snapshot.Revision > progress.Revision)
            {
                progress.Revision = snapshot.Revision;
                progress.AwaitsDeletion = CollectionStart.AwaitsDeletion(snapshot, collection);

                // CollectionStart estimates when the last worker got the new shards. The estimate can be too late, so
                // keep the earliest estimate.
                progress.LastAnswerUnixMs = CollectionStart.FindLastAnswerUnixMs(snapshot, collection) is { } answerUnixMs
                    ? Math.Min(answerUnixMs, progress.LastAnswerUnixMs ?? answerUnixMs)
                    : null;
            }

            var hold = DecideHold(collection, progress);
            progress.IsDone = hold == RouteHold.None;
            return hold;
        }
    }

    // The wait for deleted shards needs no time limit here, because FindProgress returns null after deletionLimitMs.
    private RouteHold DecideHold(Collection collection, Progress progress)
    {
        var now = NowUnixMs;
        var mayStillBeStopping = now < progress.LastDropUnixMs + StopMs;
        if (progress.AwaitsDeletion || mayStillBeStopping)
        {
            return RouteHold.DeletedShards;
        }

        var isOutOfTime = now >= collection.CreatedUnixMs + startLimitMs;
        var hadTimeToElect = progress.LastAnswerUnixMs is { } answerUnixMs && now >= answerUnixMs + ElectionMs;
        return isOutOfTime || hadTimeToElect ? RouteHold.None : RouteHold.Starting;
    }

    // Returns the progress of a new collection, creating it on first use. Null if the collection is missing or old.
    private Progress? FindProgress(Collection? collection)
    {
        if (collection is null)
        {
            return null;
        }

        var endUnixMs = collection.CreatedUnixMs + deletionLimitMs;
        if (NowUnixMs >= endUnixMs)
        {
            return null;
        }

        return progressByShardId.GetOrAdd(
            collection.Routes.LowestShardId, static (_, end) => new Progress(end), endUnixMs);
    }

    // Called for each new state. The changes are null if the whole state was replaced.
    private void Record(PlacementSnapshot state, StateChanges? changes)
    {
        // Always overwrite the offset, even with a lower value. After a wall clock was set back, the cluster clock runs
        // slower than this node's monotonic clock.
        Volatile.Write(ref clockOffsetMs, state.ClockUnixMs - ElapsedMs);
        var mayHaveNewCollections = changes is null || !changes.Collections.IsEmpty;
        if (mayHaveNewCollections)
        {
            Volatile.Write(ref allHoldsEndUnixMs, state.ClockUnixMs + deletionLimitMs);
        }

        if (changes is not null && state.ClockUnixMs < allHoldsEndUnixMs)
        {
            RecordDrops(state, changes);
        }

        if (state.ClockUnixMs >= nextPruningUnixMs)
        {
            nextPruningUnixMs = state.ClockUnixMs + deletionLimitMs;
            foreach (var expired in progressByShardId.Where(pair => pair.Value.EndUnixMs <= state.ClockUnixMs))
            {
                progressByShardId.TryRemove(expired);
            }
        }
    }

    // The state does not say when a deleted shard left a worker's list, so that time is noted here.
    private void RecordDrops(PlacementSnapshot state, StateChanges changes)
    {
        foreach (var name in CollectionStart.FindNamesWithDroppedShards(state, changes))
        {
            if (FindProgress(state.FindCollection(name)) is { } progress)
            {
                progress.LastDropUnixMs = state.ClockUnixMs;
            }
        }
    }

    private sealed class Progress(long endUnixMs)
    {
        // When the hold ends at the latest.
        public long EndUnixMs => endUnixMs;

        // The revision of the last state that was examined; -1 for none.
        public long Revision { get; set; } = -1;

        // When the last of the collection's workers got the new shards in the answer to a heartbeat. Null while a
        // worker has not got them yet.
        public long? LastAnswerUnixMs { get; set; }

        // When a shard of a deleted collection with the same name last left a worker's assignment list.
        public long LastDropUnixMs { get; set; }

        public bool AwaitsDeletion { get; set; }

        public bool IsDone { get; set; }
    }
}
