namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What a scrub found wrong with a copy.</summary>
public enum CopyVerdict
{
    /// <summary>This scrub does not mark the copy. A mark from an earlier scrub stays.</summary>
    None,

    /// <summary>The copy lacks vectors that exist.</summary>
    Lacking,

    /// <summary>The copy holds old values or deleted vectors.</summary>
    Stale,
}
