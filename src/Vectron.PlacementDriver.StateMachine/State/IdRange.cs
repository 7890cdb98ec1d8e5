using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Ids from <paramref name="First"/> (inclusive) to <paramref name="End"/> (exclusive).</summary>
[method: JsonConstructor]
public readonly record struct IdRange(ulong First, ulong End)
{
    /// <summary>Whether any of the ranges contains the given id. They must ascend, and not overlap.</summary>
    /// <remarks>There may be thousands of ranges, and a heartbeat may ask for each of its shards.</remarks>
    public static bool Contains(ImmutableArray<IdRange> ranges, ulong id)
    {
        var (low, high) = (0, ranges.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (id < ranges[middle].First)
            {
                high = middle;
            }
            else if (id >= ranges[middle].End)
            {
                low = middle + 1;
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Appends a range, or extends the last range if the two are adjacent.</summary>
    internal static ImmutableArray<IdRange> Add(ImmutableArray<IdRange> ranges, ulong first, ulong end)
    {
        var continuesLastRange = !ranges.IsEmpty && ranges[^1].End == first;
        if (continuesLastRange)
        {
            var extended = ranges[^1] with { End = end };
            return ranges.SetItem(ranges.Length - 1, extended);
        }

        return ranges.Add(new IdRange(first, end));
    }
}
