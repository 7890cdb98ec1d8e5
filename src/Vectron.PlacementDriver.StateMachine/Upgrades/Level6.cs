namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 6.</summary>
internal static class Level6
{
    /// <summary>A scrub can record that all copies of a written shard are empty.</summary>
    public const int EmptiedShards = 6;

    /// <summary>
    /// When an operator confirms a worker's copies, what earlier scrubs read from that worker is ignored, even if a
    /// scrub's result is already on its way to the log.
    /// </summary>
    public const int OutdatedScrubs = 6;

    /// <summary>During the freeze after a restore, routes carry the epochs that the workers hold.</summary>
    public const int RestoredRoutes = 6;
}
