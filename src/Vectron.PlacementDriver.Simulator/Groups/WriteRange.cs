namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Consecutive writes of a group, given by their positions in the list of all its writes.</summary>
/// <param name="From">The zero-based position of the first write.</param>
/// <param name="To">The position of the first write after the range.</param>
internal readonly record struct WriteRange(int From, int To)
{
    /// <summary>Whether the range contains no writes.</summary>
    public bool IsEmpty => To <= From;

    /// <summary>The number of writes.</summary>
    public int Length => Math.Max(0, To - From);

    /// <summary>Whether a write is in the range.</summary>
    public bool Contains(int position) => position >= From && position < To;

    /// <summary>The writes that are in both ranges.</summary>
    public WriteRange Intersect(WriteRange other) => new(Math.Max(From, other.From), Math.Min(To, other.To));
}
