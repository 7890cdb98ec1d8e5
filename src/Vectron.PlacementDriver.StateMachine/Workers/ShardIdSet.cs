using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// A worker's shard ids, both as a tree and as an array. The tree is cheap to change. The array is much faster to read,
/// which each heartbeat does several times.
/// </summary>
internal sealed class ShardIdSet(ImmutableSortedSet<ulong> tree)
{
    // Created on first use. Threads that race create equal arrays, so no lock is needed.
    private ulong[]? array;

    public static ShardIdSet Empty { get; } = new([]);

    public ImmutableSortedSet<ulong> Tree => tree;

    public ImmutableArray<ulong> Ascending => ImmutableCollectionsMarshal.AsImmutableArray(array ??= [.. tree]);

    /// <summary>Adds the ids of new shards. Extending the array costs less than reading the whole tree again.</summary>
    public ShardIdSet AddNew(ulong[] ids)
    {
        var added = new ShardIdSet(tree.Union(ids));
        if (array is not null && ids.Min() > tree.Max)
        {
            added.array = [.. array, .. ids.Order()];
        }

        return added;
    }

    /// <summary>Compares the trees by reference, as <see cref="Worker"/> does with all its collections.</summary>
    public override bool Equals(object? obj) => obj is ShardIdSet other && ReferenceEquals(tree, other.Tree);

    /// <inheritdoc/>
    public override int GetHashCode() => tree.Count;
}
