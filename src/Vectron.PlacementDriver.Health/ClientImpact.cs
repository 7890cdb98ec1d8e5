namespace Vectron.PlacementDriver.Health;

/// <summary>What the findings of a check mean for the calls of clients.</summary>
public enum ClientImpact
{
    /// <summary>The check is not classed, like one that only a later release has. Calls may fail.</summary>
    Unknown,

    /// <summary>No call fails because of it.</summary>
    Harmless,

    /// <summary>Calls can fail, or searches can miss vectors.</summary>
    CanFailCalls,

    /// <summary>Calls are probably failing now, even if the finding is only a warning.</summary>
    WarnsOfOutage,
}
