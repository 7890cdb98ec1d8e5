using System.Collections.Concurrent;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Keeps a <see cref="RouteHoldTracker"/> for each new collection, which decides whether its routes are held back.
/// Every hold ends at the latest when the collection is no longer new.
/// </summary>
/// <remarks>
/// The decision uses only the replicated state, so it does not matter which nodes the workers and gateways call.
/// </remarks>
internal sealed class NewCollections
{
    // Routes may wait longer for deleted shards to stop than for new shards to start. A worker needs one more heartbeat
    // to release a deleted shard than to learn of a new shard.
    private const long ExtraHoldForDeletionMs = 5_000;

    // The key is the collection's lowest shard id, because a later collection can reuse the name.
    private readonly ConcurrentDictionary<ulong, RouteHoldTracker> trackers = [];
    private readonly long maxStartingHoldMs;

    // A snapshot's ClockUnixMs stands still between log entries. This clock keeps running, so it decides about holds.
    private readonly RunningClusterClock runningClock;

    // From this time on, no collection is new. OnStateChanged postpones it when collections change, and calls read it.
    private long allHoldsEndUnixMs;

    private long nextPruningUnixMs;

    /// <summary>Subscribes to this node's state changes, unless the wait is turned off.</summary>
    public NewCollections(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time)
    {
        runningClock = new RunningClusterClock(time);
        maxStartingHoldMs = (long)options.FirstRoutesWait.TotalMilliseconds;
        if (maxStartingHoldMs > 0)
        {
            replication.Observe(OnStateChanged);
        }
    }

    // The age at which a collection stops being new.
    private long MaxAgeMs => maxStartingHoldMs + ExtraHoldForDeletionMs;

    /// <summary>Finds why a collection's routes must wait now. Costs one comparison while no collection is new.</summary>
    public RouteHold FindHold(PlacementSnapshot snapshot, string name)
    {
        if (!MayHaveNewCollections(snapshot))
        {
            return RouteHold.None;
        }

        if (snapshot.FindCollection(name) is { } collection && IsNew(collection))
        {
            return GetOrAddTracker(collection).UpdateHold(snapshot, collection);
        }

        return RouteHold.None;
    }

    // The snapshot's clock may lag, so this shortcut may stay true for too long. That only costs a call of IsNew.
    private bool MayHaveNewCollections(PlacementSnapshot snapshot) =>
        snapshot.ClockUnixMs < Volatile.Read(ref allHoldsEndUnixMs);

    private bool IsNew(Collection collection) => runningClock.NowUnixMs < collection.CreatedUnixMs + MaxAgeMs;

    private RouteHoldTracker GetOrAddTracker(Collection collection)
    {
        var key = collection.Routes.LowestShardId;
        return trackers.TryGetValue(key, out var tracker)
            ? tracker
            : trackers.GetOrAdd(key, new RouteHoldTracker(runningClock, collection.CreatedUnixMs, maxStartingHoldMs));
    }

    // The changes are null if the whole state was replaced.
    private void OnStateChanged(PlacementSnapshot state, StateChanges? changes)
    {
        runningClock.Set(state.ClockUnixMs);
        var mayHaveAddedCollection = changes is null || !changes.Collections.IsEmpty;
        if (mayHaveAddedCollection)
        {
            Volatile.Write(ref allHoldsEndUnixMs, state.ClockUnixMs + MaxAgeMs);
        }

        if (MayHaveNewCollections(state) && changes is not null)
        {
            RecordDropsOfDeletedNamesakes(state, changes);
        }

        if (state.ClockUnixMs >= nextPruningUnixMs)
        {
            nextPruningUnixMs = state.ClockUnixMs + MaxAgeMs;
            PruneTrackers(state.ClockUnixMs);
        }
    }

    // Example: "docs" is deleted and created again. The routes of the new "docs" wait until shortly after the last
    // shard of the old "docs" was dropped from a worker's list. The state lacks that time, so the tracker keeps it.
    private void RecordDropsOfDeletedNamesakes(PlacementSnapshot state, StateChanges changes)
    {
        foreach (var name in CollectionStart.FindNamesWithDroppedShards(state, changes))
        {
            if (state.FindCollection(name) is { } newCollection && IsNew(newCollection))
            {
                GetOrAddTracker(newCollection).RecordDrop(state.ClockUnixMs);
            }
        }
    }

    private void PruneTrackers(long nowUnixMs)
    {
        foreach (var entry in trackers)
        {
            if (nowUnixMs >= entry.Value.CreatedUnixMs + MaxAgeMs)
            {
                trackers.TryRemove(entry);
            }
        }
    }
}
