using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>
/// Compares two maps by walking both trees together. Each level of a tree uses 5 bits of the id, and is identified by
/// its shift: 0 for the leaves, 5 for their parents, and so on. The field <c>shift</c> is the level of the root.
/// </summary>
public sealed partial class IdDictionary<T>
{
    /// <summary>
    /// Lists the values that are not the same instances as in another map, in order of id. Nodes that the maps share are
    /// skipped, so the cost depends on the number of changes, not on the size of the maps.
    /// </summary>
    public ImmutableArray<EntityChange<T>> FindChangesSince(IdDictionary<T> before)
    {
        List<EntityChange<T>>? changes = null;

        // Higher ids need a taller tree, so the two trees may differ in height.
        var tallerRootShift = Math.Max(shift, before.shift);
        Compare(before.root, root, tallerRootShift);
        return changes is null ? [] : [.. changes];

        void Compare(Node? oldNode, Node? newNode, int levelShift)
        {
            if (oldNode == newNode)
            {
                return;
            }

            for (var i = 0; i < SlotsPerNode; i++)
            {
                var oldSlot = before.GetSlot(oldNode, levelShift, i);
                var newSlot = GetSlot(newNode, levelShift, i);
                if (oldSlot == newSlot)
                {
                    continue;
                }

                // The slots of a leaf hold values. All other slots hold nodes.
                if (levelShift > LeafShift)
                {
                    Compare((Node?)oldSlot, (Node?)newSlot, levelShift - BitsPerLevel);
                }
                else
                {
                    changes ??= [];
                    changes.Add(new EntityChange<T>((T?)oldSlot, (T?)newSlot));
                }
            }
        }
    }

    private object? GetSlot(Node? node, int levelShift, int index)
    {
        var isAboveRoot = levelShift > shift;
        if (isAboveRoot)
        {
            // The walk has not reached this shorter tree yet, so pass its root down through slot 0. For example, a tree
            // that is a single leaf has the ids 0 to 31, which a tree with two levels keeps under slot 0 of its root.
            return index == 0 ? node : null;
        }

        var childOrValue = node?.Slots[index];
        return childOrValue;
    }
}
