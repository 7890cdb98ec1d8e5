using System.Collections;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// Changes a map. The map is a radix tree: each level uses some bits of an id to choose a slot. The slots of a leaf
/// hold values, and all other slots hold nodes.
/// </summary>
public sealed partial class IdDictionary<T>
{
    /// <summary>A mutable copy of a map; <see cref="ToImmutable"/> returns the result. Not thread-safe.</summary>
    public sealed class Builder : IEnumerable<KeyValuePair<ulong, T>>
    {
        // The map that the builder started from, or that ToImmutable last returned.
        private IdDictionary<T> lastImmutable;

        // The current tree; null if it is empty. It shares all unchanged nodes with lastImmutable.
        private Node? root;

        // An id is shifted right by this many bits to find its slot in the root. It is 0 (LeafShift) for a tree of one
        // level, which holds the ids below 32. It is 5 for two levels, which hold the ids below 1024, and so on.
        private int shift;

        // This token marks the nodes that the builder may change in place. ToImmutable replaces the token, so that the
        // nodes of a returned map never change.
        private object owner = new();

        internal Builder(IdDictionary<T> map)
        {
            lastImmutable = map;
            root = map.root;
            shift = map.shift;
            Count = map.Count;
        }

        /// <summary>The number of values.</summary>
        public int Count { get; private set; }

        /// <summary>The current ids, ascending. Do not change the builder while enumerating them.</summary>
        public IEnumerable<ulong> Keys => this.Select(pair => pair.Key);

        /// <summary>The current values, in ascending order of their ids. Do not change the builder while enumerating them.</summary>
        public IEnumerable<T> Values => this.Select(pair => pair.Value);

        /// <summary>The value of an id.</summary>
        /// <exception cref="KeyNotFoundException">The id has no value.</exception>
        public T this[ulong id]
        {
            get => GetValueOrDefault(id) ?? throw CreateNotFoundException(id);
            set
            {
                ArgumentNullException.ThrowIfNull(value);
                while (!IsTallEnough(shift, id))
                {
                    AddLevel();
                }

                var leaf = EnsureOwnedLeaf(id);
                var slotIndex = GetSlotIndex(id, LeafShift);
                if (leaf.Slots[slotIndex] is null)
                {
                    leaf.UsedSlotCount++;
                    Count++;
                }

                leaf.Slots[slotIndex] = value;
            }
        }

        /// <summary>The value of an id; null when there is none.</summary>
        public T? GetValueOrDefault(ulong id) => Find(root, shift, id);

        /// <summary>Adds a value for a new id.</summary>
        /// <exception cref="ArgumentException">The id already has a value.</exception>
        public void Add(ulong id, T value)
        {
            if (GetValueOrDefault(id) is not null)
            {
                throw new ArgumentException($"id {id} already exists", nameof(id));
            }

            this[id] = value;
        }

        /// <summary>Removes an id, and returns whether it was there.</summary>
        public bool Remove(ulong id)
        {
            if (GetValueOrDefault(id) is null)
            {
                return false;
            }

            root = RemoveFrom(root!, shift, id);
            Count--;
            return true;
        }

        /// <summary>Removes everything.</summary>
        public void Clear()
        {
            root = null;
            shift = LeafShift;
            Count = 0;
        }

        /// <summary>Returns the current map; the builder can still be used afterwards.</summary>
        public IdDictionary<T> ToImmutable()
        {
            // The first change after ToImmutable replaces the root, so the same root means that nothing has changed.
            if (ReferenceEquals(lastImmutable.root, root))
            {
                return lastImmutable;
            }

            if (root is null)
            {
                // An emptied tree starts again with one level.
                shift = LeafShift;
            }

            lastImmutable = new IdDictionary<T>(root, shift, Count);
            owner = new object();
            return lastImmutable;
        }

        /// <inheritdoc/>
        public IEnumerator<KeyValuePair<ulong, T>> GetEnumerator() => Enumerate(root, shift).GetEnumerator();

        /// <inheritdoc/>
        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        private void AddLevel()
        {
            if (root is { } oldRoot)
            {
                // In all existing ids, the bits that the new level uses are 0.
                root = new Node(owner) { UsedSlotCount = 1 };
                root.Slots[0] = oldRoot;
            }

            shift += BitsPerLevel;
        }

        // Walks down to the id's leaf, and makes each node on the way changeable.
        private Node EnsureOwnedLeaf(ulong id)
        {
            root = EnsureOwned(root);
            var node = root;
            for (var levelShift = shift; levelShift > LeafShift; levelShift -= BitsPerLevel)
            {
                var slotIndex = GetSlotIndex(id, levelShift);
                var child = (Node?)node.Slots[slotIndex];
                if (child is null)
                {
                    node.UsedSlotCount++;
                }

                var ownedChild = EnsureOwned(child);
                node.Slots[slotIndex] = ownedChild;
                node = ownedChild;
            }

            return node;
        }

        // Returns a node that this builder may change in place: a new node, the given node, or a copy.
        private Node EnsureOwned(Node? node)
        {
            if (node is null)
            {
                return new Node(owner);
            }

            // Slots is an inline array, so assigning it copies the slots.
            return ReferenceEquals(node.Owner, owner)
                ? node
                : new Node(owner) { Slots = node.Slots, UsedSlotCount = node.UsedSlotCount };
        }

        // Returns the node without the id, or null if the node becomes empty. The id must be present.
        private Node? RemoveFrom(Node node, int levelShift, ulong id)
        {
            var slotIndex = GetSlotIndex(id, levelShift);
            Node? remainingChild = null;
            if (levelShift != LeafShift)
            {
                var child = (Node)node.Slots[slotIndex]!;
                remainingChild = RemoveFrom(child, levelShift - BitsPerLevel, id);
            }

            var emptiesSlot = remainingChild is null;
            if (emptiesSlot && node.UsedSlotCount == 1)
            {
                return null;
            }

            var ownedNode = EnsureOwned(node);
            ownedNode.Slots[slotIndex] = remainingChild;
            if (emptiesSlot)
            {
                ownedNode.UsedSlotCount--;
            }

            return ownedNode;
        }
    }
}
