using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Planning.Sizes;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// The size of a shard or a collection. Sizes change far more often than the rest, so the page gets them apart.
/// </summary>
/// <param name="Id">The shard's id; 0 for a collection.</param>
/// <param name="Name">The collection's name; null for a shard.</param>
/// <param name="Vectors">The number of vectors; null if it is no longer known.</param>
/// <param name="Bytes">Their size; null if it is no longer known.</param>
internal sealed record PageSize(
    ulong Id,
    string? Name,
    [property: JsonPropertyName("v")] long? Vectors,
    [property: JsonPropertyName("b")] long? Bytes)
{
    /// <summary>Lists the sizes that are new, have changed, or are no longer known.</summary>
    /// <param name="previous">The sizes that were sent last; null for none.</param>
    /// <param name="current">The sizes to send.</param>
    public static IEnumerable<PageSize> Between(SizeMap? previous, SizeMap current)
    {
        if (ReferenceEquals(previous, current))
        {
            return [];
        }

        var collections = FindChanges(previous?.Collections ?? [], current.Collections, StringComparer.Ordinal)
            .Select(change => new PageSize(Id: 0, change.Key, change.Size?.Vectors, change.Size?.Bytes));
        var shards = FindChanges(previous?.Shards ?? [], current.Shards, Comparer<ulong>.Default)
            .Select(change => new PageSize(change.Key, Name: null, change.Size?.Vectors, change.Size?.Bytes));
        return collections.Concat(shards);
    }

    // Both lists are sorted by their keys, so one pass compares them.
    private static IEnumerable<(TKey Key, DataSize? Size)> FindChanges<TKey>(
        IEnumerable<(TKey Key, DataSize Size)> previous,
        IEnumerable<(TKey Key, DataSize Size)> current,
        IComparer<TKey> order)
    {
        using var old = previous.GetEnumerator();
        var hasOld = old.MoveNext();
        foreach (var (key, size) in current)
        {
            var isUnchanged = false;
            for (; hasOld && order.Compare(old.Current.Key, key) <= 0; hasOld = old.MoveNext())
            {
                if (order.Compare(old.Current.Key, key) == 0)
                {
                    isUnchanged = old.Current.Size == size;
                }
                else
                {
                    yield return (old.Current.Key, null);
                }
            }

            if (!isUnchanged)
            {
                yield return (key, size);
            }
        }

        for (; hasOld; hasOld = old.MoveNext())
        {
            yield return (old.Current.Key, null);
        }
    }
}
