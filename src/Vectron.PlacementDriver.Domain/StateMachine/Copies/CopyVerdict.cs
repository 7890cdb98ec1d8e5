namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>What a scrub blames a copy for.</summary>
public enum CopyVerdict
{
    /// <summary>Nothing. An earlier mark stays.</summary>
    None,

    /// <summary>The copy lacks vectors that exist.</summary>
    Lacking,

    /// <summary>The copy holds old values or deleted vectors.</summary>
    Stale,
}
