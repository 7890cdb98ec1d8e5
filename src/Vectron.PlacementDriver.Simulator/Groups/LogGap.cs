namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Entries of a group's log that a replica never applied.</summary>
/// <param name="From">The zero-based position of the first missing entry.</param>
/// <param name="To">The position of the first entry after the gap.</param>
internal readonly record struct LogGap(int From, int To)
{
    /// <summary>Whether the gap contains no entries.</summary>
    public bool IsEmpty => To <= From;

    /// <summary>The number of missing entries.</summary>
    public int Length => Math.Max(0, To - From);

    /// <summary>Whether an entry is in the gap.</summary>
    public bool Contains(int position) => position >= From && position < To;

    /// <summary>The entries that are in both gaps.</summary>
    public LogGap Intersect(LogGap other) => new(Math.Max(From, other.From), Math.Min(To, other.To));
}
