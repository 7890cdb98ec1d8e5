using System.Collections.Frozen;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>Keeps a routing table up to date and rebuilds only what an update changed.</summary>
internal sealed class RoutingTableBuilder
{
    private readonly Dictionary<string, CollectionRoutes> routesByCollection = new(StringComparer.Ordinal);

    // The shard ids of each collection. They are tracked here because a snapshot indexes shards only by id.
    private readonly Dictionary<string, SortedSet<ulong>> shardIdsByCollection = new(StringComparer.Ordinal);
    private RoutingTable? currentTable;

    /// <summary>Builds the table for a snapshot.</summary>
    /// <param name="update">The new snapshot, and what has changed since the previous one.</param>
    /// <exception cref="ArgumentException">A collection's shards do not cover the key space exactly once.</exception>
    public RoutingTable Apply(PictureUpdate update)
    {
        // A Picture step is a full snapshot, which replaces everything received before.
        if (update.Step == WatchStep.Picture)
        {
            routesByCollection.Clear();
            shardIdsByCollection.Clear();
            currentTable = null;
        }

        var (snapshot, changes) = (update.Picture, update.Changes);
        var affected = RecordChanges(changes);
        foreach (var name in affected)
        {
            RebuildCollection(name, snapshot);
        }

        var routes = affected.Count == 0 && currentTable is not null
            ? currentTable.Collections
            : routesByCollection.ToFrozenDictionary(StringComparer.Ordinal);
        return currentTable = new RoutingTable(snapshot.Revision, snapshot.ClusterUid, routes);
    }

    // Updates shardIdsByCollection, and returns the collections whose routes must be rebuilt.
    private HashSet<string> RecordChanges(StateView changes)
    {
        var affected = new HashSet<string>(changes.RemovedCollections, StringComparer.Ordinal);
        affected.UnionWith(changes.Collections.Select(collection => collection.Name));
        foreach (var shard in changes.Shards)
        {
            affected.Add(shard.Collection);
            if (!shardIdsByCollection.TryGetValue(shard.Collection, out var ids))
            {
                shardIdsByCollection[shard.Collection] = ids = [];
            }

            ids.Add(shard.ShardId);
        }

        if (changes.RemovedShardIds.Count > 0)
        {
            foreach (var (name, ids) in shardIdsByCollection)
            {
                var countBefore = ids.Count;
                ids.ExceptWith(changes.RemovedShardIds);
                if (ids.Count != countBefore)
                {
                    affected.Add(name);
                }
            }
        }

        if (changes.Workers.Count + changes.RemovedWorkerIds.Count > 0)
        {
            // A worker's address or health changed. This is rare, so rebuild all collections: any of them may use the
            // worker.
            affected.UnionWith(routesByCollection.Keys);
        }

        return affected;
    }

    private void RebuildCollection(string name, ClusterPicture snapshot)
    {
        if (snapshot.Collections.ContainsKey(name) && shardIdsByCollection.TryGetValue(name, out var ids))
        {
            routesByCollection[name] = CollectionRoutes.From(name, ids.Select(id => snapshot.Shards[id]), snapshot.Workers);
        }
        else
        {
            routesByCollection.Remove(name);
            shardIdsByCollection.Remove(name);
        }
    }
}
