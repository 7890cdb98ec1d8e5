namespace Vectron.PlacementDriver.Routing;

/// <summary>An inclusive range of hashes in the key space.</summary>
/// <param name="Start">The lowest hash in the range.</param>
/// <param name="End">The highest hash in the range; at least <paramref name="Start"/>.</param>
public readonly record struct KeyRange(ulong Start, ulong End)
{
    /// <summary>Whether a hash lies in the range, bounds included.</summary>
    public bool Contains(ulong hash) => hash >= Start && hash <= End;

    /// <summary>
    /// Splits the whole key space, from 0 to <see cref="ulong.MaxValue"/>, into adjacent ranges in ascending order.
    /// Their sizes differ by at most one.
    /// </summary>
    /// <param name="count">The number of ranges; at least 1.</param>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="count"/> is below 1.</exception>
    public static KeyRange[] SplitWhole(int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        var keyCount = (UInt128)ulong.MaxValue + 1;
        var ranges = new KeyRange[count];
        for (var i = 0; i < count; i++)
        {
            var start = keyCount * (uint)i / (uint)count;
            var nextStart = keyCount * ((uint)i + 1) / (uint)count;
            ranges[i] = new KeyRange((ulong)start, (ulong)(nextStart - 1));
        }

        return ranges;
    }
}
