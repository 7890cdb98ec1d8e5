using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Compares two maps.</summary>
public sealed partial class IdDictionary<T>
{
    /// <summary>
    /// Lists the values that are not the same instances as in another map, in order of id. Nodes that the maps share are
    /// skipped, so the cost depends on the number of changes, not on the size of the maps.
    /// </summary>
    public ImmutableArray<EntityChange<T>> FindChangesSince(IdDictionary<T> before)
    {
        List<EntityChange<T>>? changes = null;
        Compare(before.root, root, Math.Max(shift, before.shift));
        return changes is null ? [] : [.. changes];

        void Compare(Node? oldNode, Node? newNode, int levelShift)
        {
            if (oldNode == newNode)
            {
                return;
            }

            for (var i = 0; i < SlotsPerNode; i++)
            {
                var (oldSlot, newSlot) = (before.GetSlot(oldNode, levelShift, i), GetSlot(newNode, levelShift, i));
                if (oldSlot == newSlot)
                {
                    continue;
                }

                // The slots of a leaf (shift 0) hold values. All other slots hold nodes.
                if (levelShift > 0)
                {
                    Compare((Node?)oldSlot, (Node?)newSlot, levelShift - BitsPerLevel);
                }
                else
                {
                    changes ??= [];
                    changes.Add(new((T?)oldSlot, (T?)newSlot));
                }
            }
        }
    }

    // The comparison starts at the root level of the taller tree. At levels above its own root, the shorter tree acts
    // as if it had a node whose first slot leads to that root, and whose other slots are empty.
    private object? GetSlot(Node? node, int levelShift, int index) => (levelShift > shift, index) switch
    {
        (false, _) => node?.Slots[index],
        (true, 0) => node,
        _ => null,
    };
}
