using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// An immutable map from ids to values, sorted by id. It is a radix tree with 32 branches per node. The cluster's ids
/// have few gaps, so a lookup among a million entries visits only four nodes. A balanced binary tree would visit twenty
/// nodes, each costing a cache miss. A change copies one node per level. A <see cref="Builder"/> copies each node at
/// most once, however many changes it makes.
/// </summary>
/// <remarks>
/// Each level uses five bits of the id, the highest first. In a tree of two levels, id 70 (2 * 32 + 6) is found through
/// slot 2 of the root (shift 5), in slot 6 of a leaf (shift 0).
/// </remarks>
/// <typeparam name="T">The type of the values.</typeparam>
public sealed partial class IdDictionary<T> : IReadOnlyDictionary<ulong, T>
    where T : class
{
    private const int BitsPerLevel = 5;
    private const int SlotsPerNode = 1 << BitsPerLevel;
    private const int SlotIndexMask = SlotsPerNode - 1;
    private const int IdBits = 64;
    private const int LeafShift = 0;

    // Null for an empty map. The slots of a leaf hold values, and all other slots hold nodes.
    private readonly Node? root;

    // An id is shifted right by this many bits to find its slot in the root. The value is 0 if the root is a leaf.
    private readonly int shift;

    /// <summary>Creates an empty map.</summary>
    public IdDictionary()
    {
    }

    private IdDictionary(Node? root, int shift, int count)
    {
        this.root = root;
        this.shift = shift;
        Count = count;
    }

    /// <inheritdoc/>
    public int Count { get; }

    /// <summary>Whether the map is empty.</summary>
    public bool IsEmpty => Count == 0;

    /// <summary>The ids, ascending.</summary>
    public IEnumerable<ulong> Keys => this.Select(pair => pair.Key);

    /// <summary>The values, in ascending order of their ids.</summary>
    public IEnumerable<T> Values => EnumerateValues(root, shift);

    /// <inheritdoc/>
    public T this[ulong key] => GetValueOrDefault(key) ?? throw CreateNotFoundException(key);

    /// <summary>The value of an id; null when there is none.</summary>
    public T? GetValueOrDefault(ulong id) => Find(root, shift, id);

    /// <inheritdoc/>
    public bool TryGetValue(ulong key, [MaybeNullWhen(false)] out T value)
    {
        value = GetValueOrDefault(key);
        return value is not null;
    }

    /// <inheritdoc/>
    public bool ContainsKey(ulong key) => GetValueOrDefault(key) is not null;

    /// <summary>Returns a map with one more value.</summary>
    /// <exception cref="ArgumentException">The id already has a value.</exception>
    public IdDictionary<T> Add(ulong id, T value) => WithChanges(builder => builder.Add(id, value));

    /// <summary>Returns a map in which the given id has the given value.</summary>
    public IdDictionary<T> SetItem(ulong id, T value) => WithChanges(builder => builder[id] = value);

    /// <summary>Returns a map in which the given ids have the given values.</summary>
    public IdDictionary<T> SetItems(IEnumerable<KeyValuePair<ulong, T>> items) => WithChanges(builder =>
    {
        foreach (var (id, value) in items)
        {
            builder[id] = value;
        }
    });

    /// <summary>Returns a map without the given id.</summary>
    public IdDictionary<T> Remove(ulong id) => WithChanges(builder => builder.Remove(id));

    /// <summary>Creates a builder.</summary>
    public Builder ToBuilder() => new(this);

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<ulong, T>> GetEnumerator() => Enumerate(root, shift).GetEnumerator();

    /// <inheritdoc/>
    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private IdDictionary<T> WithChanges(Action<Builder> change)
    {
        var builder = ToBuilder();
        change(builder);
        return builder.ToImmutable();
    }

    private static KeyNotFoundException CreateNotFoundException(ulong id) => new($"id {id} was not found");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int GetSlotIndex(ulong id, int shift) => (int)(id >> shift) & SlotIndexMask;

    // Whether a tree whose root has this shift is tall enough to hold the id.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool IsTallEnough(int rootShift, ulong id)
    {
        var coveredBits = rootShift + BitsPerLevel;
        if (coveredBits >= IdBits)
        {
            return true;
        }

        var uncoveredPartOfId = id >> coveredBits;
        return uncoveredPartOfId == 0;
    }

    private static T? Find(Node? root, int shift, ulong id)
    {
        if (!IsTallEnough(shift, id))
        {
            return null;
        }

        // Unsafe.As skips the type check, which would read the node's header and cost a second cache miss.
        var node = root;
        for (var levelShift = shift; levelShift > LeafShift && node is not null; levelShift -= BitsPerLevel)
        {
            node = Unsafe.As<Node?>(node.Slots[GetSlotIndex(id, levelShift)]);
        }

        return node is null ? null : Unsafe.As<T?>(node.Slots[GetSlotIndex(id, LeafShift)]);
    }

    // As in Find, Unsafe.As avoids the cache miss of a type check.
    private static IEnumerable<KeyValuePair<ulong, T>> Enumerate(Node? root, int shift)
    {
        foreach (var (leaf, firstId) in EnumerateLeaves(root, shift))
        {
            for (var i = 0; i < SlotsPerNode; i++)
            {
                if (leaf.Slots[i] is { } value)
                {
                    yield return new KeyValuePair<ulong, T>(firstId + (ulong)i, Unsafe.As<T>(value));
                }
            }
        }
    }

    // Repeats the loop of Enumerate to avoid creating key-value pairs and a second iterator. Speed matters, because
    // plans and reports scan all values many times.
    private static IEnumerable<T> EnumerateValues(Node? root, int shift)
    {
        foreach (var (leaf, _) in EnumerateLeaves(root, shift))
        {
            for (var i = 0; i < SlotsPerNode; i++)
            {
                if (leaf.Slots[i] is { } value)
                {
                    yield return Unsafe.As<T>(value);
                }
            }
        }
    }

    // Uses an explicit stack: nested iterators would pass each leaf up through every level.
    private static IEnumerable<(Node Leaf, ulong FirstId)> EnumerateLeaves(Node? root, int shift)
    {
        var path = new Stack<NodeVisit>();
        if (root is not null)
        {
            path.Push(new NodeVisit(root, shift, FirstId: 0, NextSlot: 0));
        }

        while (path.TryPop(out var visit))
        {
            if (visit.Shift == LeafShift)
            {
                yield return (visit.Node, visit.FirstId);
            }
            else if (visit.NextSlot < SlotsPerNode)
            {
                // Come back for the following slot after the child in this slot has been visited.
                path.Push(visit with { NextSlot = visit.NextSlot + 1 });
                if (visit.Node.Slots[visit.NextSlot] is { } child)
                {
                    var childShift = visit.Shift - BitsPerLevel;
                    var childFirstId = visit.FirstId + ((ulong)visit.NextSlot << visit.Shift);
                    path.Push(new NodeVisit(Unsafe.As<Node>(child), childShift, childFirstId, NextSlot: 0));
                }
            }
        }
    }

    // FirstId is the lowest id that the node can hold.
    private readonly record struct NodeVisit(Node Node, int Shift, ulong FirstId, int NextSlot);

    private sealed class Node(object owner)
    {
        public SlotArray Slots;

        /// <summary>
        /// The owner token of the builder that created the node. A builder may change the node in place only if its
        /// current token is the same as the node's.
        /// </summary>
        public object Owner => owner;

        /// <summary>The number of occupied slots.</summary>
        public int UsedSlotCount { get; set; }
    }

    [InlineArray(SlotsPerNode)]
    private struct SlotArray
    {
        private object? first;
    }
}
