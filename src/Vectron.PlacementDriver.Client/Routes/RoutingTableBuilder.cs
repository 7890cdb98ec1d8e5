using System.Collections.Frozen;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Routes;

/// <summary>Keeps a routing table up to date and rebuilds only what an update changed.</summary>
internal sealed class RoutingTableBuilder
{
    private readonly Dictionary<string, CollectionRoutes> routesByCollection = new(StringComparer.Ordinal);

    // The shard ids of each collection. They are tracked here because a picture indexes shards only by id.
    private readonly Dictionary<string, SortedSet<ulong>> shardIdsByCollection = new(StringComparer.Ordinal);

    // The immutable copy of routesByCollection in the latest table. Tables share it until a route changes.
    private FrozenDictionary<string, CollectionRoutes>? frozenRoutes;

    /// <summary>Builds the table for a picture of the cluster.</summary>
    /// <param name="update">The new picture, and what has changed since the previous one.</param>
    /// <exception cref="ArgumentException">A collection's shards do not cover the key space exactly once.</exception>
    public RoutingTable Apply(PictureUpdate update)
    {
        // This kind of step brings a whole picture, which replaces everything received before.
        if (update.Step == WatchStep.Picture)
        {
            routesByCollection.Clear();
            shardIdsByCollection.Clear();
            frozenRoutes = null;
        }

        var changes = update.Changes;

        // The names of the collections whose routes are outdated.
        var outdated = new HashSet<string>(changes.RemovedCollections, StringComparer.Ordinal);
        outdated.UnionWith(changes.Collections.Select(collection => collection.Name));
        TrackChangedShards(changes, outdated);
        ForgetRemovedShards(changes, outdated);

        var hasWorkerChanges = changes.Workers.Count > 0 || changes.RemovedWorkerIds.Count > 0;
        if (hasWorkerChanges)
        {
            // Any collection may use the worker. Workers rarely change, so all collections are rebuilt.
            outdated.UnionWith(routesByCollection.Keys);
        }

        var picture = update.Picture;
        foreach (var name in outdated)
        {
            RebuildOrRemoveCollection(name, picture);
        }

        if (frozenRoutes is null || outdated.Count > 0)
        {
            frozenRoutes = routesByCollection.ToFrozenDictionary(StringComparer.Ordinal);
        }

        return new RoutingTable(picture.Revision, picture.ClusterUid, frozenRoutes);
    }

    private void TrackChangedShards(StateView changes, HashSet<string> outdatedCollections)
    {
        foreach (var shard in changes.Shards)
        {
            outdatedCollections.Add(shard.Collection);
            if (!shardIdsByCollection.TryGetValue(shard.Collection, out var ids))
            {
                ids = [];
                shardIdsByCollection[shard.Collection] = ids;
            }

            ids.Add(shard.ShardId);
        }
    }

    private void ForgetRemovedShards(StateView changes, HashSet<string> outdatedCollections)
    {
        if (changes.RemovedShardIds.Count == 0)
        {
            return;
        }

        foreach (var (name, ids) in shardIdsByCollection)
        {
            var countBefore = ids.Count;
            ids.ExceptWith(changes.RemovedShardIds);
            if (ids.Count != countBefore)
            {
                outdatedCollections.Add(name);
            }
        }
    }

    private void RebuildOrRemoveCollection(string name, ClusterPicture picture)
    {
        if (picture.Collections.ContainsKey(name) && shardIdsByCollection.TryGetValue(name, out var ids))
        {
            var shards = ids.Select(id => picture.Shards[id]);
            routesByCollection[name] = CollectionRoutes.From(name, shards, picture.Workers);
        }
        else
        {
            routesByCollection.Remove(name);
            shardIdsByCollection.Remove(name);
        }
    }
}
