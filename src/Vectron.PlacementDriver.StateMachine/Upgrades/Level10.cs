namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 10.</summary>
internal static class Level10
{
    /// <summary>A snapshot counts as full only if the leader that sends it reports an applied index.</summary>
    public const int IndexedSnapshots = 10;

    /// <summary>The state records that a worker with written replicas has stopped announcing <c>has_data</c>.</summary>
    public const int MissingData = 10;

    /// <summary>Workers with hung replicas get a new shard if it would otherwise have too few replicas.</summary>
    public const int ImpairedFallbacks = 10;

    /// <summary>
    /// A used disk at a known address is a sign of a lost state, and so are two unknown workers on the first day. The
    /// cluster's own retired disk is none. Old workers neither disturb new ones with their ids, nor get a high epoch.
    /// </summary>
    public const int RefinedLostStates = 10;
}
