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
    private readonly Dictionary<string, int> answerCounts = new(StringComparer.Ordinal);

    /// <summary>Returns how many of the driver's answers on whether the collection exists were recorded.</summary>
    public int GetAnswerCount(string name) => answerCounts.GetValueOrDefault(name);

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

        var unknownCollections = list.Items.Where(IsUnexpected).Select(item => item.Collection);
        if (FindSender(heartbeat) is not { } sender)
        {
            return [.. unknownCollections];
        }

        var listedShardIds = list.Items.Select(item => item.ShardId).ToHashSet();
        var droppedItems = sender.LastAssignments.Values.Where(item => !listedShardIds.Contains(item.ShardId));
        var droppedCollections = droppedItems
            .Where(item => ShouldStayListed(item, sender))
            .Select(item => item.Collection);
        return [.. unknownCollections, .. droppedCollections];
    }

    /// <summary>Whether a shard from a worker's last assignment list is expected in the next list too.</summary>
    public bool ShouldStayListed(Assignment item, ObservedWorker worker)
    {
        // A split or merge may end a shard. The simulated Raft groups check whether its data is still needed.
        if (ReshapedShardIds.Contains(item.ShardId))
        {
            return false;
        }

        var collection = FindCertainCollection(item.Collection);
        var stillExists = collection is not null && collection.ShardIds.Contains(item.ShardId);
        return stillExists && Shards[item.ShardId].Replicas.Contains(worker.Id);
    }

    /// <summary>
    /// Records that a collection exists, according to the driver. If an earlier collection had the same name, that
    /// predecessor must have been deleted, which is recorded too.
    /// </summary>
    /// <returns>The predecessor's shards.</returns>
    public ImmutableArray<ulong> RecordExistsAndDeletePredecessor(GetCollectionStatusResponse status)
    {
        answerCounts[status.Name] = GetAnswerCount(status.Name) + 1;
        var currentShardIds = status.Shards.Select(shard => (ulong)shard.ShardId).ToHashSet();

        // Find the predecessor's shards first, because a new entry for the collection would forget them.
        var predecessorShardIds = FindShardsOfPredecessor(status.Name, currentShardIds);
        if (!IsKnownWithDefinition(status.Name, status.Dimension, status.Distance))
        {
            Collections[status.Name] = new ObservedCollection(status.Name, status.Dimension, status.Distance);
        }

        var collection = Collections[status.Name];
        collection.IsUncertain = false;
        collection.IsShardListComplete = true;
        collection.ShardIds.ExceptWith(predecessorShardIds);
        collection.ShardIds.UnionWith(currentShardIds);
        RecordShardsDeleted(predecessorShardIds);
        return predecessorShardIds;
    }

    private ImmutableArray<ulong> FindShardsOfPredecessor(string name, HashSet<ulong> currentShardIds)
    {
        var vanishedShardIds = GetKnownShardIds(name).Except(currentShardIds);
        return [.. vanishedShardIds.Where(id => !ReshapedShardIds.Contains(id) && !DeletedShards.ContainsKey(id))];
    }

    /// <summary>Records that a collection does not exist, according to the driver.</summary>
    /// <param name="name">The collection's name.</param>
    /// <param name="listedShardIds">The collection's shards, taken from an assignment list that arrived before the driver was asked.</param>
    /// <returns>The collection's shards that were not yet known to be deleted.</returns>
    public ImmutableArray<ulong> RecordDeleted(string name, IEnumerable<ulong> listedShardIds)
    {
        answerCounts[name] = GetAnswerCount(name) + 1;
        var deletedShardIds = GetKnownShardIds(name)
            .Union(listedShardIds)
            .Where(id => !DeletedShards.ContainsKey(id))
            .ToImmutableArray();
        if (Collections.TryGetValue(name, out var knownCollection))
        {
            knownCollection.IsDeleted = true;
            knownCollection.IsUncertain = false;
        }

        RecordShardsDeleted(deletedShardIds);
        return deletedShardIds;
    }

    private bool IsUnexpected(Assignment item)
    {
        // The shards of a deleted collection may stay listed for a while.
        if (DeletedShards.ContainsKey(item.ShardId))
        {
            return false;
        }

        return !IsKnownWithDefinition(item.Collection, item.Dimension, item.Distance);
    }

    private bool IsKnownWithDefinition(string name, long dimension, string distance)
    {
        if (Collections.GetValueOrDefault(name) is not { IsDeleted: false } collection)
        {
            return false;
        }

        return collection.Dimension == dimension && collection.Distance == distance;
    }

    private SortedSet<ulong> GetKnownShardIds(string name) => Collections.GetValueOrDefault(name)?.ShardIds ?? [];

    private void RecordShardsDeleted(ImmutableArray<ulong> shardIds)
    {
        if (shardIds.IsEmpty)
        {
            return;
        }

        DeletionCount++;
        foreach (var id in shardIds)
        {
            DeletedShards[id] = new ShardDeletion(GetEpochBeforeDeletion(id), SequenceNumber: DeletionCount);
        }
    }

    private ulong GetEpochBeforeDeletion(ulong shardId)
    {
        const ulong FirstEpoch = 1;
        if (!Shards.TryGetValue(shardId, out var shard))
        {
            return FirstEpoch;
        }

        // An epoch from GetCollectionStatus always predates the deletion. An epoch from an assignment list may not.
        return Math.Max(FirstEpoch, shard.HighestStatusEpoch);
    }
}
