using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Peers;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain;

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
    public static StateChanges Between(PlacementSnapshot before, PlacementSnapshot after, IEnumerable<string>? touchedCollections = null) =>
        new(before.Revision, after.Revision)
        {
            Workers = after.Workers.FindChangesSince(before.Workers),
            Shards = after.Shards.FindChangesSince(before.Shards),
            Collections = touchedCollections is null
                ? CompareAll(before.Collections, after.Collections)
                : Compare(before.Collections, after.Collections, touchedCollections),
            Peers = CompareAll(before.Peers, after.Peers),
            Settings = before.Settings == after.Settings ? null : new(before.Settings, after.Settings),
        };

    /// <summary>Leaves out the entities that are equal, or that differ <see cref="Worker.DiffersOnlyInHeartbeatData">only in heartbeat data</see>.</summary>
    internal StateChanges WithoutRoutineChanges() => this with
    {
        Workers = Workers.RemoveAll(change => change is ({ } before, { } after) && before.DiffersOnlyInHeartbeatData(after)),
        Shards = Shards.RemoveAll(change => change.Before == change.After),
        Collections = Collections.RemoveAll(change => change.Before == change.After),
        Peers = Peers.RemoveAll(change => change.Before == change.After),
    };

    private static ImmutableArray<EntityChange<Collection>> Compare(
        ImmutableSortedDictionary<string, Collection> before, ImmutableSortedDictionary<string, Collection> after, IEnumerable<string> names) =>
        before == after ? [] : [.. names
            .Select(name => new EntityChange<Collection>(before.GetValueOrDefault(name), after.GetValueOrDefault(name)))
            .Where(change => !ReferenceEquals(change.Before, change.After))];

    private static ImmutableArray<EntityChange<T>> CompareAll<TKey, T>(ImmutableSortedDictionary<TKey, T> before, ImmutableSortedDictionary<TKey, T> after)
        where TKey : notnull
        where T : class
    {
        if (before == after)
        {
            return [];
        }

        var changes = ImmutableArray.CreateBuilder<EntityChange<T>>();
        using var old = before.GetEnumerator();
        using var current = after.GetEnumerator();
        var (hasOld, hasCurrent) = (old.MoveNext(), current.MoveNext());
        while (hasOld || hasCurrent)
        {
            // Both dictionaries are sorted, so take the entry with the lower key next. A negative order means a removed
            // entry, a positive order means an added entry, and 0 means that both dictionaries have the key.
            var order = (hasOld, hasCurrent) switch
            {
                (false, _) => 1,
                (_, false) => -1,
                _ => after.KeyComparer.Compare(old.Current.Key, current.Current.Key),
            };
            var change = new EntityChange<T>(order <= 0 ? old.Current.Value : null, order >= 0 ? current.Current.Value : null);
            if (!ReferenceEquals(change.Before, change.After))
            {
                changes.Add(change);
            }

            hasOld = order <= 0 ? old.MoveNext() : hasOld;
            hasCurrent = order >= 0 ? current.MoveNext() : hasCurrent;
        }

        return changes.ToImmutable();
    }
}
