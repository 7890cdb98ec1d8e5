using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <content>Tracks deleted collections, to tell data that was rightly dropped from data that was lost.</content>
/// <remarks>
/// A shard's data is needed unless its collection is deleted or its group is <em>redundant</em>, which means that a
/// split or merge keeps the data in other groups.
/// </remarks>
internal sealed partial class ShardGroups
{
    // A shard stays deleted for good, but a collection's name can be used again.
    private readonly HashSet<ulong> deletedShardIds = [];
    private readonly SortedSet<string> deletedCollections = new(StringComparer.Ordinal);

    /// <summary>The shards whose group has formed, and has needed data that is not on any member's disk.</summary>
    public ImmutableArray<ulong> ShardsWithDataLoss
    {
        get
        {
            lock (gate)
            {
                return [.. groups.Keys.Where(HasLostNeededData).Order()];
            }
        }
    }

    private bool HasLostNeededData(ulong shardId)
    {
        if (deletedShardIds.Contains(shardId))
        {
            return false;
        }

        return groups[shardId] is { HasFormed: true, HasLostData: true, IsRedundant: false };
    }

    /// <summary>Whether a shard's collection is deleted, or about to be. False for a shard without a group.</summary>
    public bool IsDeleted(ulong shardId) => WithGroup(shardId, (_, _) => deletedShardIds.Contains(shardId));

    /// <summary>Whether a worker's copy of a shard is still needed.</summary>
    public bool IsNeeded(ulong shardId, ulong workerId) => WithGroup(shardId, (group, _) =>
    {
        var isMemberOfFormedGroup = group.HasFormed && group.Members.ContainsKey(group.GetNodeId(workerId));
        if (!isMemberOfFormedGroup)
        {
            return false;
        }

        var isDataObsolete = group.IsRedundant || deletedShardIds.Contains(shardId);
        return !isDataObsolete;
    });

    /// <summary>
    /// Records that a collection is being deleted, so its data is no longer needed. This applies to the given shards
    /// and to all existing groups of the collection.
    /// </summary>
    public void RecordShardsDeleted(string collection, IEnumerable<ulong> shards)
    {
        lock (gate)
        {
            deletedCollections.Add(collection);
            deletedShardIds.UnionWith(shards);
            foreach (var (shardId, group) in groups)
            {
                if (group.Collection == collection)
                {
                    deletedShardIds.Add(shardId);
                }
            }
        }
    }

    /// <summary>Records that the data of all existing groups of a collection is no longer needed.</summary>
    public void RecordAllGroupsDeleted(string collection) => RecordShardsDeleted(collection, shards: []);

    // Called for each new group: a worker may first hear of a shard when its collection is already being deleted.
    private void InheritDeletion(ulong shardId, string collection)
    {
        if (deletedCollections.Contains(collection))
        {
            deletedShardIds.Add(shardId);
        }
    }

    /// <summary>Records that a collection's name is in use, so that new groups inherit no earlier deletion.</summary>
    /// <param name="collection">The collection's name.</param>
    /// <param name="formerShardIds">
    /// If the collection was deleted and created again, its old shards. They are recorded as deleted.
    /// </param>
    public void RecordCollectionExists(string collection, IEnumerable<ulong> formerShardIds)
    {
        lock (gate)
        {
            deletedCollections.Remove(collection);
            deletedShardIds.UnionWith(formerShardIds);
        }
    }

    /// <summary>Treats a collection that is about to be created as if it already existed.</summary>
    public void AnnounceCreation(string collection) => RecordCollectionExists(collection, formerShardIds: []);
}
