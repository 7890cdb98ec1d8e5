using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain;

/// <summary>
/// Tracks which entities are touched while one log entry is applied. Afterwards, only those entities need to be checked
/// for changes.
/// </summary>
internal sealed class ChangeTracker
{
    private readonly SortedSet<ulong> workers = [];
    private readonly SortedSet<ulong> shards = [];
    private readonly SortedSet<ulong> peers = [];
    private readonly SortedSet<string> collections = new(StringComparer.Ordinal);

    public void TouchWorker(ulong id) => workers.Add(id);

    public void TouchShard(ulong id) => shards.Add(id);

    public void TouchPeer(ulong nodeId) => peers.Add(nodeId);

    public void TouchCollection(string name) => collections.Add(name);

    /// <summary>Finds the differences between the states before and after the entry.</summary>
    public StateChanges Compare(PlacementSnapshot before, PlacementSnapshot after) => new(before.Revision, after.Revision)
    {
        Workers = FindChanges(workers, before.Workers, after.Workers, (left, right) => left.DiffersOnlyInHeartbeatData(right)),
        Shards = FindChanges(shards, before.Shards, after.Shards, (left, right) => left == right),
        Peers = FindChanges(peers, before.Peers, after.Peers, (left, right) => left == right),
        Collections = FindChanges(collections, before.Collections, after.Collections, (left, right) => left == right),
        Settings = before.Settings == after.Settings ? null : new(before.Settings, after.Settings),
    };

    private static ImmutableArray<EntityChange<T>> FindChanges<TKey, T>(
        SortedSet<TKey> touchedKeys,
        IReadOnlyDictionary<TKey, T> before,
        IReadOnlyDictionary<TKey, T> after,
        Func<T, T, bool> areEqual)
        where TKey : notnull
        where T : class
    {
        var changes = ImmutableArray.CreateBuilder<EntityChange<T>>();
        foreach (var key in touchedKeys)
        {
            var (old, current) = (before.GetValueOrDefault(key), after.GetValueOrDefault(key));
            if (!ReferenceEquals(old, current) && (old is null || current is null || !areEqual(old, current)))
            {
                changes.Add(new EntityChange<T>(old, current));
            }
        }

        return changes.ToImmutable();
    }
}
