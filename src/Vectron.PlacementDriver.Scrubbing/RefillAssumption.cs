namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>What a <see cref="RefillPlan"/> assumes where the vote does not show which copy is right.</summary>
internal enum RefillAssumption
{
    /// <summary>A vector that only some copies hold should exist, so the others have lost its insert.</summary>
    LostInserts,

    /// <summary>Such a vector was deleted, so its holders have missed the delete.</summary>
    MissedDeletes,

    /// <summary>The copies that the driver trusts are right, about values too.</summary>
    TrustedCopies,
}
