namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 8.</summary>
internal static class Level8
{
    /// <summary>The state records which replicas are far behind their group, so that routes can avoid them.</summary>
    public const int LaggingReplicas = 8;

    /// <summary>The state records since when a worker has run a shard at a lower epoch than its list has.</summary>
    public const int IgnoredLists = 8;

    /// <summary>When a freeze ends, ids and the assignments epoch avoid the values of an earlier restore.</summary>
    public const int RepeatedRestores = 8;

    /// <summary>An imported shard may have more replicas than its factor, if the old driver added them later.</summary>
    public const int ImportedExtras = 8;

    /// <summary>Of a shard's surplus replicas, those that lacked vectors in a scrub are removed first.</summary>
    public const int LackingCopiesFirst = 8;

    /// <summary>The state records the replicas that their group has removed without this driver's order.</summary>
    public const int RemovedReplicas = 8;
}
