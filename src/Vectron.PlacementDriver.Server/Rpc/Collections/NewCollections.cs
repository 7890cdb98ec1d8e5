using System.Collections.Concurrent;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Decides for how long the routes of a new collection are held back. Routes wait for two things, each with a time
/// limit. First, the workers must stop the shards of any deleted collection with the same name, or searches would find
/// the deleted vectors. Second, the new shards need time to elect leaders, or writes would fail.
/// </summary>
/// <remarks>
/// The decision uses only the replicated state, so it does not matter which nodes the workers and gateways call.
/// </remarks>
internal sealed class NewCollections
{
    // A group elects its leader within a second after a majority has started.
    private const long ElectionMs = 1_000;

    // The time that a worker needs to stop a shard, once it has an assignment list without that shard.
    private const long StopMs = 500;

    // A worker needs one more heartbeat to release a deleted shard than to learn of a new shard.
    private const long ExtraHoldForDeletionMs = 5_000;

    // The key is the collection's lowest shard id, because a later collection can reuse the name.
    private readonly ConcurrentDictionary<ulong, Progress> progressByShardId = [];
    private readonly TimeProvider time;
    private readonly long originTimestamp;

    // How long after a collection's creation its routes may wait for the new shards to start.
    private readonly long maxStartingHoldMs;

    // The longer limit, which applies while routes wait for deleted shards.
    private readonly long maxHoldMs;

    // The cluster clock minus ElapsedMs. OnStateChanged sets it for each new state, and calls read it.
    private long clockOffsetMs;

    // From this time on, no collection is new. OnStateChanged postpones it when collections change, and calls read it.
    private long allHoldsEndUnixMs;

    // When OnStateChanged next removes the expired entries of progressByShardId.
    private long nextPruningUnixMs;

    /// <summary>Subscribes to this node's state changes, unless the wait is turned off.</summary>
    public NewCollections(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time)
    {
        this.time = time;
        originTimestamp = time.GetTimestamp();
        maxStartingHoldMs = (long)options.FirstRoutesWait.TotalMilliseconds;
        maxHoldMs = maxStartingHoldMs + ExtraHoldForDeletionMs;
        if (maxStartingHoldMs > 0)
        {
            replication.Observe(OnStateChanged);
        }
    }

    // Continues the cluster clock with this node's monotonic clock, so the nodes' wall clocks need not agree.
    private long NowUnixMs => Volatile.Read(ref clockOffsetMs) + ElapsedMs;

    private long ElapsedMs => (long)time.GetElapsedTime(originTimestamp).TotalMilliseconds;

    /// <summary>Finds why a collection's routes must wait now. Costs one comparison while no collection is new.</summary>
    public RouteHold FindHold(PlacementSnapshot snapshot, string name)
    {
        if (snapshot.ClockUnixMs >= Volatile.Read(ref allHoldsEndUnixMs))
        {
            return RouteHold.None;
        }

        var progress = GetOrAddProgress(snapshot.FindCollection(name));
        if (progress is null || progress.IsDone)
        {
            return RouteHold.None;
        }

        var collection = snapshot.Collections[name];
        lock (progress)
        {
            // Many calls may wait for one collection, so each state is examined once.
            if (snapshot.Revision > progress.Revision)
            {
                UpdateProgress(progress, snapshot, collection);
            }

            var hold = DecideHold(collection, progress);
            progress.IsDone = hold == RouteHold.None;
            return hold;
        }
    }

    // Returns null if the collection is missing, or too old for any hold.
    private Progress? GetOrAddProgress(Collection? collection)
    {
        if (collection is null)
        {
            return null;
        }

        var endUnixMs = collection.CreatedUnixMs + maxHoldMs;
        if (NowUnixMs >= endUnixMs)
        {
            return null;
        }

        return progressByShardId.GetOrAdd(
            collection.Routes.LowestShardId, static (_, end) => new Progress(end), endUnixMs);
    }

    private static void UpdateProgress(Progress progress, PlacementSnapshot snapshot, Collection collection)
    {
        progress.Revision = snapshot.Revision;
        progress.AwaitsDeletion = CollectionStart.AwaitsDeletion(snapshot, collection);

        // Workers get the new shards in the answers to their heartbeats. Estimate when the last worker got them.
        if (CollectionStart.FindLastAnswerUnixMs(snapshot, collection) is not { } estimateUnixMs)
        {
            // Some worker does not have the new shards yet.
            progress.ShardsDeliveredUnixMs = null;
            return;
        }

        // An estimate can be too late, so keep the earliest.
        var previousEstimateUnixMs = progress.ShardsDeliveredUnixMs ?? long.MaxValue;
        progress.ShardsDeliveredUnixMs = Math.Min(estimateUnixMs, previousEstimateUnixMs);
    }

    private RouteHold DecideHold(Collection collection, Progress progress)
    {
        var now = NowUnixMs;
        var mayStillBeStopping = now < progress.LastDropUnixMs + StopMs;
        if (progress.AwaitsDeletion || mayStillBeStopping)
        {
            // GetOrAddProgress has already checked the time limit of this hold.
            return RouteHold.DeletedShards;
        }

        var isOutOfTime = now >= collection.CreatedUnixMs + maxStartingHoldMs;
        var hadTimeToElect = progress.ShardsDeliveredUnixMs is { } deliveredUnixMs
            && now >= deliveredUnixMs + ElectionMs;
        return isOutOfTime || hadTimeToElect ? RouteHold.None : RouteHold.Starting;
    }

    // The changes are null if the whole state was replaced.
    private void OnStateChanged(PlacementSnapshot state, StateChanges? changes)
    {
        // Always overwrite the offset, even with a lower value. After a wall clock was set back, the cluster clock runs
        // slower than this node's monotonic clock.
        Volatile.Write(ref clockOffsetMs, state.ClockUnixMs - ElapsedMs);
        var mayHaveNewCollections = changes is null || !changes.Collections.IsEmpty;
        if (mayHaveNewCollections)
        {
            Volatile.Write(ref allHoldsEndUnixMs, state.ClockUnixMs + maxHoldMs);
        }

        var mayHaveHolds = state.ClockUnixMs < allHoldsEndUnixMs;
        if (mayHaveHolds && changes is not null)
        {
            RecordDrops(state, changes);
        }

        if (state.ClockUnixMs >= nextPruningUnixMs)
        {
            nextPruningUnixMs = state.ClockUnixMs + maxHoldMs;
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
            if (GetOrAddProgress(state.FindCollection(name)) is { } progress)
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
        public long? ShardsDeliveredUnixMs { get; set; }

        // When a shard of a deleted collection with the same name last left a worker's assignment list.
        public long LastDropUnixMs { get; set; }

        // Whether workers still have shards of a deleted collection with the same name.
        public bool AwaitsDeletion { get; set; }

        // Whether the hold has ended.
        public bool IsDone { get; set; }
    }
}
