using System.Collections.Concurrent;
using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Tells whether requests for a new collection's routes must wait. Such a wait is a <em>hold</em>, and has two causes:
/// <list type="bullet">
/// <item>The collection's shards are still starting, so writes would fail.</item>
/// <item>Workers still run a <em>namesake</em>, a deleted collection of the same name, so searches would find its
/// vectors.</item>
/// </list>
/// Each new collection has a <see cref="RouteHoldTracker"/>. Once the collection is no longer new, it has no hold.
/// </summary>
/// <remarks>
/// The decision uses only the replicated state, so it does not matter which nodes the workers and gateways call.
/// </remarks>
internal sealed class NewCollections
{
    // A worker needs one more heartbeat to release a namesake's shard than to learn of a new shard.
    private const long ExtraHoldForNamesakeMs = 5_000;

    // The longest hold for starting shards: -first-routes-wait.
    private readonly long maxStartingHoldMs;

    // The age at which a collection stops being new. That is also the longest hold for a namesake.
    private readonly long maxAgeMs;

    // The key is the collection's lowest shard id, because a later collection can reuse the name.
    private readonly ConcurrentDictionary<ulong, RouteHoldTracker> trackers = [];

    // The cluster clock, which here keeps running between log entries.
    private readonly RunningClusterClock runningClock;

    // From this time on, no collection is new. OnStateChanged postpones it when collections change, and calls read it.
    private long allHoldsEndUnixMs;

    private long nextPruningUnixMs;

    /// <summary>Subscribes to this node's state changes, unless holds are turned off.</summary>
    public NewCollections(IReplicationHost replication, PlacementDriverOptions options, TimeProvider time)
    {
        runningClock = new RunningClusterClock(time);
        maxStartingHoldMs = (long)options.FirstRoutesWait.TotalMilliseconds;
        maxAgeMs = maxStartingHoldMs + ExtraHoldForNamesakeMs;
        if (maxStartingHoldMs > 0)
        {
            replication.Observe(OnStateChanged);
        }
    }

    /// <summary>Finds why a collection's routes must wait now. Costs one comparison while no collection is new.</summary>
    public RouteHold FindHold(PlacementSnapshot snapshot, string name)
    {
        if (MayHaveNewCollections(snapshot) && snapshot.FindCollection(name) is { } collection && IsNew(collection))
        {
            return GetOrAddTracker(collection).UpdateHold(snapshot, collection);
        }

        return RouteHold.None;
    }

    // A cheap first check, by the time of the snapshot's last log entry. IsNew makes the exact check.
    private bool MayHaveNewCollections(PlacementSnapshot snapshot) =>
        snapshot.ClockUnixMs < Volatile.Read(ref allHoldsEndUnixMs);

    private bool IsNew(Collection collection) => runningClock.NowUnixMs < collection.CreatedUnixMs + maxAgeMs;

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
            Volatile.Write(ref allHoldsEndUnixMs, state.ClockUnixMs + maxAgeMs);
        }

        if (MayHaveNewCollections(state) && changes is not null)
        {
            RecordDropsOfNamesakes(state, changes);
        }

        if (state.ClockUnixMs >= nextPruningUnixMs)
        {
            nextPruningUnixMs = state.ClockUnixMs + maxAgeMs;
            PruneTrackers(state.ClockUnixMs);
        }
    }

    // Example: "docs" is deleted and created again. The routes of the new "docs" wait until shortly after the last
    // shard of the old "docs" was dropped from a worker's list. The state lacks that time, so the tracker keeps it.
    private void RecordDropsOfNamesakes(PlacementSnapshot state, StateChanges changes)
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
            if (nowUnixMs >= entry.Value.CreatedUnixMs + maxAgeMs)
            {
                trackers.TryRemove(entry);
            }
        }
    }
}
