namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>The phases of a split or merge, in order. Persisted by name.</summary>
public enum ReshapePhase
{
    /// <summary>
    /// The successors are started, and they copy the data from their origins. The origins keep serving. The phase ends
    /// when each successor's leader reports that the successor has caught up.
    /// </summary>
    Copying,

    /// <summary>
    /// The origins accept no more writes. The phase ends when each successor's leader reports that the successor has
    /// all the data. All routes then switch to the successors at once.
    /// </summary>
    Sealing,
}
