using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Collects ids in ascending order. Checks add the same few ids once for each of many shards, which is several times
/// as fast here as in a <see cref="SortedSet{T}"/>.
/// </summary>
internal sealed class IdSet
{
    private static readonly object Present = new();

    private readonly IdDictionary<object>.Builder ids = new IdDictionary<object>().ToBuilder();

    public int Count => ids.Count;

    public bool Contains(ulong id) => ids.GetValueOrDefault(id) is not null;

    public void Add(ulong id)
    {
        if (!Contains(id))
        {
            ids.Add(id, Present);
        }
    }

    public ImmutableArray<ulong> ToAscending() => [.. ids.Keys];
}
