namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>A write in a group's log.</summary>
/// <param name="Key">The hash of the vector's id.</param>
/// <param name="Vector">The vector; null for a deletion, and in scenarios, which only track keys.</param>
/// <param name="Deletes">Whether the vector is deleted.</param>
internal readonly record struct VectorWrite(ulong Key, StoredVector? Vector = null, bool Deletes = false)
{
    /// <summary>The position of the previous entry with this key; -1 for none. The group sets it.</summary>
    public int Previous { get; init; }
}
