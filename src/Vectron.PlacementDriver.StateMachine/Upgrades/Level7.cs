namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 7.</summary>
internal static class Level7
{
    /// <summary>Vectron's default location names, such as "default-zone", count as no location.</summary>
    public const int DefaultLocations = 7;

    /// <summary>Rerankers that have registered with an empty cluster prevent neither a restore nor an import.</summary>
    public const int EarlyRerankers = 7;
}
