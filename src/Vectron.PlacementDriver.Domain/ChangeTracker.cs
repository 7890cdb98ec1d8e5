using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain;

/// <summary>
/// Tracks the entities that the commands of one log entry touched, so that only those need to be compared afterwards.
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
        Workers = FindChanges(workers, before.Workers, after.Workers, (one, other) => one.DiffersOnlyInHeartbeatData(other)),
        Shards = FindChanges(shards, before.Shards, after.Shards, (one, other) => one == other),
        Peers = FindChanges(peers, before.Peers, after.Peers, (one, other) => one == other),
        Collections = FindChanges(collections, before.Collections, after.Collections, (one, other) => one == other),
        Settings = before.Settings == after.Settings ? null : new(before.Settings, after.Settings),
    };

    private static ImmutableArray<EntityChange<T>> FindChanges<TKey, T>(
        SortedSet<TKey> touched,
        IReadOnlyDictionary<TKey, T> before,
        IReadOnlyDictionary<TKey, T> after,
        Func<T, T, bool> areEqual)
        where TKey : notnull
        where T : class
    {
        var changes = ImmutableArray.CreateBuilder<EntityChange<T>>();
        foreach (var key in touched)
        {
            var (old, now) = (before.GetValueOrDefault(key), after.GetValueOrDefault(key));
            if (!ReferenceEquals(old, now) && (old is null || now is null || !areEqual(old, now)))
            {
                changes.Add(new EntityChange<T>(old, now));
            }
        }

        return changes.ToImmutable();
    }
}
