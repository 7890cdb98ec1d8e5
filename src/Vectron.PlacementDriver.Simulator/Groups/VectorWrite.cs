namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>A write in a group's log.</summary>
/// <param name="Key">The hash of the vector's id.</param>
/// <param name="Vector">
/// The vector. Null for a deletion. Also null in scenario runs, because they track only keys.
/// </param>
/// <param name="IsDeletion">Whether the entry deletes the vector.</param>
internal readonly record struct VectorWrite(ulong Key, StoredVector? Vector = null, bool IsDeletion = false)
{
    /// <summary>Stands in for the position of a write that does not exist.</summary>
    public const int NoPosition = -1;

    /// <summary>
    /// The position of the previous entry with this key, or <see cref="NoPosition"/>. The group sets it.
    /// </summary>
    public int PreviousPosition { get; init; }
}
