using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Decides whether the routes of one new collection are still held back. They wait for its new shards to start, and for
/// the <em>deleted shards</em> to stop: those of a deleted collection with the same name.
/// </summary>
/// <param name="clock">The cluster clock.</param>
/// <param name="createdUnixMs">When the collection was created.</param>
/// <param name="maxStartingHoldMs">How long after the creation the routes may wait for the new shards.</param>
internal sealed class RouteHoldTracker(RunningClusterClock clock, long createdUnixMs, long maxStartingHoldMs)
{
    // A group elects its leader within a second after a majority has started.
    private const long ElectionMs = 1_000;

    // The time that a worker needs to stop a shard, once it has an assignment list without that shard.
    private const long StopMs = 500;

    private const long NoRevision = -1;

    // When a deleted shard was last dropped from a worker's assignment list; 0 for never. Only the observer of state
    // changes writes this field, and it takes no lock.
    private long lastDropUnixMs;

    // Guards the fields below. UpdateHold also reads hasHoldEnded without the lock, as a shortcut.
    private readonly Lock sync = new();
    private bool hasHoldEnded;
    private long examinedRevision = NoRevision;
    private bool workersHaveDeletedShards;

    // When the last worker got the new shards in the answer to a heartbeat; null while a worker has not got them.
    private long? lastAnswerUnixMs;

    /// <summary>When the collection was created.</summary>
    public long CreatedUnixMs => createdUnixMs;

    /// <summary>Records that a deleted shard was dropped from a worker's assignment list.</summary>
    public void RecordDrop(long unixMs) => lastDropUnixMs = unixMs;

    /// <summary>Returns why the routes must wait now. Once they need not wait, the hold has ended for good.</summary>
    public RouteHold UpdateHold(PlacementSnapshot snapshot, Collection collection)
    {
        if (hasHoldEnded)
        {
            return RouteHold.None;
        }

        lock (sync)
        {
            // Many calls may wait for one collection, so each state is examined once.
            if (snapshot.Revision > examinedRevision)
            {
                Examine(snapshot, collection);
            }

            var hold = DecideHold(clock.NowUnixMs);
            hasHoldEnded = hold == RouteHold.None;
            return hold;
        }
    }

    private void Examine(PlacementSnapshot snapshot, Collection collection)
    {
        examinedRevision = snapshot.Revision;
        workersHaveDeletedShards = CollectionStart.AwaitsDeletion(snapshot, collection);
        if (CollectionStart.FindLastAnswerUnixMs(snapshot, collection) is not { } estimateUnixMs)
        {
            // Some worker does not have the new shards yet.
            lastAnswerUnixMs = null;
            return;
        }

        // The state does not record answers. Each state only shows by when the answer must have been sent, so the
        // earliest estimate is the best.
        var previousEstimateUnixMs = lastAnswerUnixMs ?? long.MaxValue;
        lastAnswerUnixMs = Math.Min(estimateUnixMs, previousEstimateUnixMs);
    }

    private RouteHold DecideHold(long nowUnixMs)
    {
        // Until the deleted shards have stopped, searches would find their vectors. The time limit for this hold is in
        // NewCollections, which stops asking once the collection is no longer new.
        var mayStillBeStopping = nowUnixMs < lastDropUnixMs + StopMs;
        if (workersHaveDeletedShards || mayStillBeStopping)
        {
            return RouteHold.DeletedShards;
        }

        // Until the new shards have elected leaders, writes would fail.
        var hadTimeToElect = lastAnswerUnixMs is { } answerUnixMs && nowUnixMs >= answerUnixMs + ElectionMs;
        var isOutOfTime = nowUnixMs >= createdUnixMs + maxStartingHoldMs;
        return hadTimeToElect || isOutOfTime ? RouteHold.None : RouteHold.Starting;
    }
}
