namespace Vectron.PlacementDriver.Testing.History;

/// <summary>The outcome of a call from the client's point of view.</summary>
public enum Outcome
{
    /// <summary>The call received a response, which the linearizability checker verifies.</summary>
    Ok,

    /// <summary>The call definitely had no effect, so the linearizability checker ignores it.</summary>
    Failed,

    /// <summary>The call may have taken effect at any time after it started, or never.</summary>
    Unknown,
}
