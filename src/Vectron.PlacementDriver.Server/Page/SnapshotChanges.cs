using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Finds the differences between two sorted maps of immutable values. Successive snapshots share their unchanged
/// values, so a single pass that compares references is enough.
/// </summary>
internal static class SnapshotChanges
{
    /// <summary>Finds new and changed values, and the ids of removed values, both sorted by id.</summary>
    public static (List<T> Changed, List<ulong> Removed) Between<T>(IdDictionary<T> before, IdDictionary<T> after)
        where T : class => ReferenceEquals(before, after) ? ([], []) : Between(before, after, Comparer<ulong>.Default);

    /// <summary>Finds new and changed values, and the keys of removed values, both sorted by key.</summary>
    public static (List<TValue> Changed, List<TKey> Removed) Between<TKey, TValue>(
        ImmutableSortedDictionary<TKey, TValue> before, ImmutableSortedDictionary<TKey, TValue> after)
        where TKey : notnull
        where TValue : class => ReferenceEquals(before, after) ? ([], []) : Between(before, after, after.KeyComparer);

    private static (List<TValue> Changed, List<TKey> Removed) Between<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, TValue>> before, IEnumerable<KeyValuePair<TKey, TValue>> after, IComparer<TKey> keyComparer)
        where TValue : class
    {
        var (changed, removed) = (new List<TValue>(), new List<TKey>());
        using var oldEntries = before.GetEnumerator();
        using var newEntries = after.GetEnumerator();
        var (hasOld, hasNew) = (oldEntries.MoveNext(), newEntries.MoveNext());
        while (hasOld || hasNew)
        {
            var comparison = !hasOld ? 1 : !hasNew ? -1 : keyComparer.Compare(oldEntries.Current.Key, newEntries.Current.Key);
            if (comparison < 0)
            {
                removed.Add(oldEntries.Current.Key);
            }
            else if (comparison > 0 || !ReferenceEquals(oldEntries.Current.Value, newEntries.Current.Value))
            {
                changed.Add(newEntries.Current.Value);
            }

            hasOld = comparison <= 0 ? oldEntries.MoveNext() : hasOld;
            hasNew = comparison >= 0 ? newEntries.MoveNext() : hasNew;
        }

        return (changed, removed);
    }
}
