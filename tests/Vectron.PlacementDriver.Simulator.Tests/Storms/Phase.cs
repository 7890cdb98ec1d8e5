namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>What a fault waits for. A repair replaces a dead or damaged copy. A merge counts as a split.</summary>
internal enum Phase
{
    /// <summary>The fault waits for nothing, or its phase has not come.</summary>
    Any,
    MoveStarting,
    MoveAdding,
    MoveCatchingUp,
    MoveRemovalDue,
    MoveRemoving,
    RepairStarting,
    RepairAdding,
    RepairCatchingUp,
    RepairRemovalDue,
    RepairRemoving,
    SplitCopying,
    SplitSealing,
}
