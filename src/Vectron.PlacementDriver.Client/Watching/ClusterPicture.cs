using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Watching;

/// <summary>
/// An immutable snapshot ("picture") of the watched part of the cluster at one revision. Snapshots share their protobuf
/// messages, so do not modify those messages.
/// </summary>
public sealed record ClusterPicture
{
    /// <summary>The state before the first snapshot.</summary>
    internal static ClusterPicture Empty { get; } = new();

    /// <summary>The cluster revision of this snapshot.</summary>
    public long Revision { get; private init; }

    /// <summary>The cluster's random id.</summary>
    public string ClusterUid { get; private init; } = "";

    /// <summary>The cluster's clock as last reported by the node, in Unix milliseconds.</summary>
    public long ClockUnixMs { get; private init; }

    /// <summary>Workers by id. A worker's load is updated only when another of its properties changes.</summary>
    public ImmutableSortedDictionary<ulong, WorkerView> Workers { get; private init; } =
        ImmutableSortedDictionary<ulong, WorkerView>.Empty;

    /// <summary>Collections by name, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, CollectionView> Collections { get; private init; } =
        ImmutableSortedDictionary.Create<string, CollectionView>(StringComparer.Ordinal);

    /// <summary>Shards by id.</summary>
    public ImmutableSortedDictionary<ulong, ShardView> Shards { get; private init; } =
        ImmutableSortedDictionary<ulong, ShardView>.Empty;

    /// <summary>The driver's own nodes by id.</summary>
    public ImmutableSortedDictionary<ulong, NodeView> Nodes { get; private init; } =
        ImmutableSortedDictionary<ulong, NodeView>.Empty;

    /// <summary>Settings by name, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, long> Settings { get; private init; } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The assignments of the watched worker; null if the watch does not cover assignments.</summary>
    public AssignmentsView? Assignments { get; private init; }

    internal ClusterPicture WithRevisionFrom(WatchResponse response) => this with
    {
        Revision = response.Revision,
        ClusterUid = response.ClusterUid,
        ClockUnixMs = Math.Max(ClockUnixMs, response.ClockUnixMs),
    };

    internal ClusterPicture WithChanges(StateView changes) => this with
    {
        Workers = Merge(Workers, changes.Workers, worker => worker.WorkerId, changes.RemovedWorkerIds),
        Collections = Merge(Collections, changes.Collections, collection => collection.Name, changes.RemovedCollections),
        Shards = Merge(Shards, changes.Shards, shard => shard.ShardId, changes.RemovedShardIds),
        Nodes = Merge(Nodes, changes.Nodes, node => node.NodeId, changes.RemovedNodeIds),
        Settings = GetSettingsAfter(changes),
        Assignments = changes.Assignments ?? Assignments,
    };

    private static ImmutableSortedDictionary<TKey, T> Merge<TKey, T>(
        ImmutableSortedDictionary<TKey, T> current,
        IEnumerable<T> changed,
        Func<T, TKey> keySelector,
        IEnumerable<TKey> removedKeys)
        where TKey : notnull
    {
        var changedEntries = changed.Select(item => KeyValuePair.Create(keySelector(item), item));
        return current.SetItems(changedEntries).RemoveRange(removedKeys);
    }

    // An update has either no settings or all of them.
    private ImmutableSortedDictionary<string, long> GetSettingsAfter(StateView changes) =>
        changes.Settings.Count == 0 ? Settings : Settings.Clear().AddRange(changes.Settings);
}
