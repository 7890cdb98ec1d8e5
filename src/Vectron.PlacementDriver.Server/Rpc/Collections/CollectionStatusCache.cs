using System.Collections.Concurrent;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>
/// Keeps the serialized response to GetCollectionStatus until a log entry may have changed it. The cache sees each entry
/// before any read does, so it never returns an outdated route. It is cleared when it outgrows its limit.
/// </summary>
internal sealed class CollectionStatusCache
{
    private const long DefaultMaxBytes = 64 * 1024 * 1024;

    // The approximate memory that a response needs in addition to its serialized bytes.
    private const int OverheadBytesPerResponse = 1_024;
    private const int OverheadBytesPerShard = 80;

    private readonly ConcurrentDictionary<string, CachedResponse> responses = new(StringComparer.Ordinal);
    private readonly long maxBytes;

    // Guards all changes of responses, latestState and Bytes. Lookups in responses take no lock.
    private readonly Lock sync = new();

    // The last state that Invalidate has processed.
    private PlacementSnapshot latestState = PlacementSnapshot.Empty;

    /// <summary>Subscribes to this node's state changes.</summary>
    /// <param name="replication">The source of the state changes.</param>
    /// <param name="maxBytes">The limit of <see cref="Bytes"/>. A small heap lowers it.</param>
    public CollectionStatusCache(IReplicationHost replication, long maxBytes = DefaultMaxBytes)
    {
        this.maxBytes = Math.Min(maxBytes, LackOfMemory.HeapLimitBytes / 12);
        replication.Observe(Invalidate);
    }

    /// <summary>The approximate memory that the cached responses use.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the response for a collection. It may be <see cref="GetCollectionStatusResponse.Preserialize">preserialized</see>.</summary>
    /// <param name="snapshot">The state that the call has read.</param>
    /// <param name="collection">A collection of that state.</param>
    public GetCollectionStatusResponse GetStatus(PlacementSnapshot snapshot, Collection collection)
    {
        // A cached response is valid from the log index at which it was built, so a call with an older state skips it.
        if (responses.TryGetValue(collection.Name, out var cached) && cached.AppliedIndex <= snapshot.AppliedIndex)
        {
            return cached.Response;
        }

        var response = CollectionDescription.Of(snapshot, collection);
        if (WouldMissInvalidation(snapshot, collection))
        {
            return response;
        }

        var serialized = response.Preserialize();
        var overheadBytes = OverheadBytesPerResponse + (OverheadBytesPerShard * response.Shards.Count);
        var bytes = serialized.CalculateSize() + overheadBytes;
        Store(snapshot, collection.Name, new CachedResponse(serialized, snapshot.AppliedIndex, bytes));
        return serialized;
    }

    // When a worker changes, the cache removes the collections that have a shard on that worker. That is not enough if
    // a shard still names a former replica as its leader: the response then depends on a worker without the shard.
    private static bool WouldMissInvalidation(PlacementSnapshot snapshot, Collection collection) =>
        collection.Routes.ShardIds.Any(id => HasLeaderLeft(snapshot.Shards[id]));

    private static bool HasLeaderLeft(Shard shard)
    {
        var hasLeader = shard.LeaderId != 0;
        return hasLeader && !shard.Replicas.Contains(shard.LeaderId);
    }

    private void Store(PlacementSnapshot snapshot, string name, CachedResponse cached)
    {
        lock (sync)
        {
            // Cache only responses that were built from the latest state. The log entry that invalidates an older
            // response may already have been processed.
            if (!ReferenceEquals(snapshot, latestState))
            {
                return;
            }

            if (cached.Bytes > maxBytes)
            {
                return;
            }

            if (Bytes + cached.Bytes > maxBytes)
            {
                Clear();
            }

            if (responses.TryAdd(name, cached))
            {
                Bytes += cached.Bytes;
            }
        }
    }

    // The changes are null if the whole state was replaced.
    private void Invalidate(PlacementSnapshot state, StateChanges? changes)
    {
        lock (sync)
        {
            if (changes is null || AffectsAllRoutes(before: latestState, after: state, changes))
            {
                Clear();
            }
            else if (Bytes > 0)
            {
                RemoveAffectedResponses(state, changes);
            }

            latestState = state;
        }
    }

    private static bool AffectsAllRoutes(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes) =>
        changes.Settings is not null
        || after.FeatureLevel != before.FeatureLevel
        || after.Freeze != before.Freeze;

    private void RemoveAffectedResponses(PlacementSnapshot state, StateChanges changes)
    {
        foreach (var (before, after) in changes.Collections)
        {
            var collection = before ?? after;
            Remove(collection!.Name);
        }

        RemoveResponsesForDroppedShards(changes);
        foreach (var shardId in RouteChanges.FindAffectedShardIds(state, changes))
        {
            if (state.FindShard(shardId) is { } shard)
            {
                Remove(shard.Collection);
            }
        }
    }

    // A collection is not ready while workers run shards of a deleted collection with the same name. So its response
    // can change when such a shard is dropped.
    private void RemoveResponsesForDroppedShards(StateChanges changes)
    {
        foreach (var (before, after) in changes.Shards)
        {
            var hasLeftState = after is null;
            if (hasLeftState)
            {
                Remove(before!.Collection);
            }
        }

        foreach (var (before, after) in changes.Workers)
        {
            // LastShard is a deleted shard that stays in a worker's assignment list to keep the list from being empty.
            if (before?.LastShard is not { } lastShard)
            {
                continue;
            }

            var isStillLastShard = ReferenceEquals(lastShard, after?.LastShard);
            if (!isStillLastShard)
            {
                Remove(lastShard.Collection);
            }
        }
    }

    private void Remove(string name)
    {
        if (responses.TryRemove(name, out var cached))
        {
            Bytes -= cached.Bytes;
        }
    }

    private void Clear()
    {
        responses.Clear();
        Bytes = 0;
    }

    private sealed record CachedResponse(GetCollectionStatusResponse Response, long AppliedIndex, long Bytes);
}
