using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Ids from <paramref name="First"/> (inclusive) to <paramref name="End"/> (exclusive).</summary>
[method: JsonConstructor]
public readonly record struct IdRange(ulong First, ulong End)
{
    /// <summary>Whether any of the ranges contains the given id.</summary>
    public static bool Contains(ImmutableArray<IdRange> ranges, ulong id)
    {
        foreach (var range in ranges)
        {
            if (id >= range.First && id < range.End)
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
