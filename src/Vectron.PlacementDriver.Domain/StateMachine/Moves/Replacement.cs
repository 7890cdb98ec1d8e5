namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>What is known about the replica that takes the place of a removed one.</summary>
internal enum Replacement
{
    /// <summary>There is none, or it might be empty.</summary>
    None,

    /// <summary>It is added after the removal, and is certain to get all vectors.</summary>
    Assured,

    /// <summary>It is a live member and proven by the time of the removal.</summary>
    Proven,
}
