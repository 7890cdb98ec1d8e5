using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <content>
/// Handles collections that other clients create and delete during a run. If a shard unexpectedly appears in an
/// assignment list or disappears from the list, the simulator asks the driver about the shard's collection. The
/// driver's response takes precedence, because it is newer than the list.
/// </content>
internal sealed partial class ObservedCluster
{
    private readonly Dictionary<string, int> versions = new(StringComparer.Ordinal);

    /// <summary>The number of deletions seen so far.</summary>
    public int DeletionCount { get; private set; }

    /// <summary>
    /// Returns a counter that grows each time the driver reports whether the collection exists. If the counter changes
    /// during a call, that call's response may be outdated.
    /// </summary>
    public int GetCollectionVersion(string name) => versions.GetValueOrDefault(name);

    /// <summary>
    /// Returns the collections whose shards unexpectedly appear in an assignment list or disappear from it. Ask the
    /// driver about these collections before checking the list.
    /// </summary>
    public ImmutableSortedSet<string> GetCollectionsToVerify(HeartbeatRequest heartbeat, ReceivedAssignments list)
    {
        if (list.Items.IsEmpty)
        {
            return [];
        }

        var unknownCollections = list.Items.Where(item => !DeletedShards.ContainsKey(item.ShardId) && !MatchesKnownCollection(item)).Select(item => item.Collection);
        if (FindSender(heartbeat) is not { } sender)
        {
            return [.. unknownCollections];
        }

        var listedShardIds = list.Items.Select(item => item.ShardId).ToHashSet();
        var droppedCollections = sender.LastAssignments.Values
            .Where(item => !listedShardIds.Contains(item.ShardId) && ShouldStayListed(item, sender))
            .Select(item => item.Collection);
        return [.. unknownCollections, .. droppedCollections];
    }

    /// <summary>Records that a collection exists, according to the driver.</summary>
    /// <returns>The shards of an earlier collection with the same name, which has evidently been deleted.</returns>
    public ImmutableArray<ulong> RecordExists(GetCollectionStatusResponse status)
    {
        versions[status.Name] = GetCollectionVersion(status.Name) + 1;
        var knownCollection = Collections.GetValueOrDefault(status.Name);
        var currentShards = status.Shards.Select(shard => (ulong)shard.ShardId).ToHashSet();
        var unlistedShardIds = (knownCollection?.ShardIds ?? []).Except(currentShards);
        ImmutableArray<ulong> replacedShardIds =
            [.. unlistedShardIds.Where(id => !ReshapedShardIds.Contains(id) && !DeletedShards.ContainsKey(id))];
        if (knownCollection is null || !ExistsWithDefinition(knownCollection, status.Dimension, status.Distance))
        {
            knownCollection = new ObservedCollection(status.Name, status.Dimension, status.Distance);
            Collections[status.Name] = knownCollection;
        }

        knownCollection.IsUncertain = false;
        knownCollection.IsShardListComplete = true;
        knownCollection.ShardIds.ExceptWith(replacedShardIds);
        knownCollection.ShardIds.UnionWith(currentShards);
        MarkShardsDeleted(replacedShardIds);
        return replacedShardIds;
    }

    /// <summary>Records that a collection does not exist, according to the driver.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="listedShardIds">The collection's shards, taken from an assignment list that arrived before the driver was asked.</param>
    /// <returns>The collection's shards that were not yet known to be deleted.</returns>
    public ImmutableArray<ulong> RecordDeleted(string name, IEnumerable<ulong> listedShardIds)
    {
        versions[name] = GetCollectionVersion(name) + 1;
        var knownCollection = Collections.GetValueOrDefault(name);
        ImmutableArray<ulong> deletedShardIds = [.. (knownCollection?.ShardIds ?? []).Union(listedShardIds).Where(id => !DeletedShards.ContainsKey(id))];
        if (knownCollection is not null)
        {
            knownCollection.IsDeleted = true;
            knownCollection.IsUncertain = false;
        }

        MarkShardsDeleted(deletedShardIds);
        return deletedShardIds;
    }

    private static bool ExistsWithDefinition(ObservedCollection collection, long dimension, string distance) =>
        !collection.IsDeleted && collection.Dimension == dimension && collection.Distance == distance;

    private bool MatchesKnownCollection(Assignment item) =>
        Collections.TryGetValue(item.Collection, out var collection)
        && ExistsWithDefinition(collection, item.Dimension, item.Distance);

    private bool ShouldStayListed(Assignment item, ObservedWorker worker)
    {
        if (ReshapedShardIds.Contains(item.ShardId))
        {
            return false;
        }

        var collection = FindExistingCollection(item.Collection);
        var stillExists = collection is not null && collection.ShardIds.Contains(item.ShardId);
        return stillExists && Shards[item.ShardId].Replicas.Contains(worker.Id);
    }

    // Records the epoch that each shard had before the deletion. This uses the highest epoch that GetCollectionStatus
    // returned, which always predates the deletion. An epoch from an assignment list is not safe to use, because the
    // deletion may already have raised it.
    private void MarkShardsDeleted(IReadOnlyCollection<ulong> shards)
    {
        if (shards.Count == 0)
        {
            return;
        }

        DeletionCount++;
        foreach (var id in shards)
        {
            // If no status has shown the shard, use 1, the lowest epoch that a shard can have.
            DeletedShards[id] = new ShardDeletion(Math.Max(1, Shards.GetValueOrDefault(id)?.HighestStatusEpoch ?? 0), DeletionCount);
        }
    }
}
