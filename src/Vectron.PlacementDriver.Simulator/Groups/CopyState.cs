namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>What one replica really holds.</summary>
/// <param name="HasFirstCopy">Whether its disk has got the group's data at all.</param>
/// <param name="IsLive">Whether it runs, has that copy, and installs no snapshot.</param>
/// <param name="MissedWrites">The number of writes that it will never get.</param>
/// <param name="LacksCopiedVectors">Whether it has yet to apply vectors that a split or merge has copied.</param>
internal readonly record struct CopyState(bool HasFirstCopy, bool IsLive, int MissedWrites, bool LacksCopiedVectors)
{
    /// <summary>Whether it holds every write, or will get it from the log.</summary>
    public bool IsWhole => HasFirstCopy && MissedWrites == 0;
}
