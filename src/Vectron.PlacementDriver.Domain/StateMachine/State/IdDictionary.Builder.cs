using System.Collections;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Changes a map.</summary>
public sealed partial class IdDictionary<T>
{
    /// <summary>A mutable copy of a map; <see cref="ToImmutable"/> returns the result. Not thread-safe.</summary>
    public sealed class Builder : IEnumerable<KeyValuePair<ulong, T>>
    {
        private IdDictionary<T> lastImmutable;
        private Node? root;

        // An id is shifted right by this many bits to find its slot in the root.
        private int shift;

        // This token marks the nodes that the builder may change in place. ToImmutable replaces the token, so that the
        // nodes of a returned map never change.
        private object owner = new();

        internal Builder(IdDictionary<T> map) => (lastImmutable, root, shift, Count) = (map, map.root, map.shift, map.Count);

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
                while (!IsInRange(shift, id))
                {
                    AddLevel();
                }

                // Walk down to the id's leaf, and create or copy each node on the way so that it can be changed.
                var node = root = EnsureOwned(root);
                for (var levelShift = shift; levelShift > 0; levelShift -= BitsPerLevel)
                {
                    ref var slot = ref node.Slots[GetSlotIndex(id, levelShift)];
                    node.UsedSlotCount += slot is null ? 1 : 0;
                    var child = EnsureOwned((Node?)slot);
                    slot = child;
                    node = child;
                }

                ref var valueSlot = ref node.Slots[GetSlotIndex(id, LeafShift)];
                var addedCount = valueSlot is null ? 1 : 0;
                node.UsedSlotCount += addedCount;
                Count += addedCount;
                valueSlot = value;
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
        public void Clear() => (root, shift, Count) = (null, 0, 0);

        /// <summary>Returns the current map; the builder can still be used afterwards.</summary>
        public IdDictionary<T> ToImmutable()
        {
            // The first change after ToImmutable replaces the root, so the same root means that nothing has changed.
            if (!ReferenceEquals(lastImmutable.root, root))
            {
                lastImmutable = root is null ? new IdDictionary<T>() : new IdDictionary<T>(root, shift, Count);
                (root, shift) = (lastImmutable.root, lastImmutable.shift);
                owner = new object();
            }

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
                root = new Node(owner) { UsedSlotCount = 1 };
                root.Slots[0] = oldRoot;
            }

            shift += BitsPerLevel;
        }

        // Copies the node unless this builder already owns it. Owned nodes may be changed in place.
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
            var slot = GetSlotIndex(id, levelShift);
            var child =
                levelShift == LeafShift ? null : RemoveFrom((Node)node.Slots[slot]!, levelShift - BitsPerLevel, id);
            if (child is null && node.UsedSlotCount == 1)
            {
                return null;
            }

            var ownedNode = EnsureOwned(node);
            ownedNode.Slots[slot] = child;
            ownedNode.UsedSlotCount -= child is null ? 1 : 0;
            return ownedNode;
        }
    }
}
