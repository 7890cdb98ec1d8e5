namespace Vectron.PlacementDriver.Client;

/// <summary>The consistency level of a read.</summary>
public enum Consistency
{
    /// <summary>
    /// The read sees every write that was acknowledged to any client before the read began. This is the default.
    /// </summary>
    Linearizable,

    /// <summary>The read sees the node's local state, which may be stale. It works even without a leader.</summary>
    Local,
}
