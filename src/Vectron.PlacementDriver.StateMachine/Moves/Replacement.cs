namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>What is known about the replica that takes the place of a removed one.</summary>
internal enum Replacement
{
    /// <summary>There is no replacement, or the replacement might be empty.</summary>
    None,

    /// <summary>The replacement is added after the removal, and is certain to get all vectors.</summary>
    Assured,

    /// <summary>By the time of the removal, the replacement is a live member and known to hold all vectors.</summary>
    Proven,
}
