using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// What changed between two states, usually those before and after one log entry. Each entity appears once, in order of
/// id or name.
/// </summary>
/// <param name="FromRevision">The revision of the earlier state.</param>
/// <param name="Revision">The revision of the later state.</param>
public sealed record StateChanges(long FromRevision, long Revision)
{
    /// <summary>The changed workers.</summary>
    public ImmutableArray<EntityChange<Worker>> Workers { get; init; } = [];

    /// <summary>The changed collections.</summary>
    public ImmutableArray<EntityChange<Collection>> Collections { get; init; } = [];

    /// <summary>The changed shards.</summary>
    public ImmutableArray<EntityChange<Shard>> Shards { get; init; } = [];

    /// <summary>The changed placement driver nodes.</summary>
    public ImmutableArray<EntityChange<Peer>> Peers { get; init; } = [];

    /// <summary>The settings before and after; null when they are the same.</summary>
    public EntityChange<ClusterSettings>? Settings { get; init; }

    /// <summary>The number of changes.</summary>
    public int Count => Workers.Length + Collections.Length + Shards.Length + Peers.Length + (Settings is null ? 0 : 1);

    /// <summary>Finds every entity that was added, removed or stored again, even if only its heartbeat data is new.</summary>
    /// <param name="before">The earlier state.</param>
    /// <param name="after">The later state.</param>
    /// <param name="touchedCollections">
    /// The sorted names of the collections that may have changed. If null, all collections are compared, which is
    /// slower.
    /// </param>
    public static StateChanges Between(
        PlacementSnapshot before, PlacementSnapshot after, IEnumerable<string>? touchedCollections = null) =>
        new(before.Revision, after.Revision)
        {
            Workers = after.Workers.FindChangesSince(before.Workers),
            Shards = after.Shards.FindChangesSince(before.Shards),
            Collections = CompareCollections(before.Collections, after.Collections, touchedCollections),
            Peers = CompareAll(before.Peers, after.Peers),
            Settings = CompareSettings(before.Settings, after.Settings),
        };

    /// <summary>Leaves out the entities that are equal, and the workers that differ only in heartbeat data.</summary>
    internal StateChanges WithoutRoutineChanges() => this with
    {
        Workers = Workers.RemoveAll(IsOnlyHeartbeatData),
        Shards = Shards.RemoveAll(change => change.Before == change.After),
        Collections = Collections.RemoveAll(change => change.Before == change.After),
        Peers = Peers.RemoveAll(change => change.Before == change.After),
    };

    private static bool IsOnlyHeartbeatData(EntityChange<Worker> change) =>
        change is { Before: { } before, After: { } after } && before.DiffersOnlyInHeartbeatData(after);

    private static EntityChange<ClusterSettings>? CompareSettings(ClusterSettings before, ClusterSettings after) =>
        before == after ? null : new EntityChange<ClusterSettings>(before, after);

    private static ImmutableArray<EntityChange<Collection>> CompareCollections(
        ImmutableSortedDictionary<string, Collection> before,
        ImmutableSortedDictionary<string, Collection> after,
        IEnumerable<string>? touchedNames)
    {
        if (touchedNames is null)
        {
            return CompareAll(before, after);
        }

        if (ReferenceEquals(before, after))
        {
            return [];
        }

        var changes = ImmutableArray.CreateBuilder<EntityChange<Collection>>();
        foreach (var name in touchedNames)
        {
            AddUnlessSameInstance(changes, before.GetValueOrDefault(name), after.GetValueOrDefault(name));
        }

        return changes.ToImmutable();
    }

    private static ImmutableArray<EntityChange<T>> CompareAll<TKey, T>(
        ImmutableSortedDictionary<TKey, T> before, ImmutableSortedDictionary<TKey, T> after)
        where TKey : notnull
        where T : class
    {
        if (ReferenceEquals(before, after))
        {
            return [];
        }

        var changes = ImmutableArray.CreateBuilder<EntityChange<T>>();
        using var oldEntries = before.GetEnumerator();
        using var newEntries = after.GetEnumerator();
        var hasOld = oldEntries.MoveNext();
        var hasNew = newEntries.MoveNext();

        // Both dictionaries are sorted, so the lower of two different keys is missing from the other dictionary.
        while (hasOld && hasNew)
        {
            var order = after.KeyComparer.Compare(oldEntries.Current.Key, newEntries.Current.Key);
            if (order < 0)
            {
                changes.Add(new EntityChange<T>(Before: oldEntries.Current.Value, After: null));
                hasOld = oldEntries.MoveNext();
            }
            else if (order > 0)
            {
                changes.Add(new EntityChange<T>(Before: null, After: newEntries.Current.Value));
                hasNew = newEntries.MoveNext();
            }
            else
            {
                AddUnlessSameInstance(changes, oldEntries.Current.Value, newEntries.Current.Value);
                hasOld = oldEntries.MoveNext();
                hasNew = newEntries.MoveNext();
            }
        }

        while (hasOld)
        {
            changes.Add(new EntityChange<T>(Before: oldEntries.Current.Value, After: null));
            hasOld = oldEntries.MoveNext();
        }

        while (hasNew)
        {
            changes.Add(new EntityChange<T>(Before: null, After: newEntries.Current.Value));
            hasNew = newEntries.MoveNext();
        }

        return changes.ToImmutable();
    }

    private static void AddUnlessSameInstance<T>(ImmutableArray<EntityChange<T>>.Builder changes, T? before, T? after)
        where T : class
    {
        if (!ReferenceEquals(before, after))
        {
            changes.Add(new EntityChange<T>(before, after));
        }
    }
}
