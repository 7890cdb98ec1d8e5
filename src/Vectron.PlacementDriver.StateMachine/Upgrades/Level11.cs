namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 11.</summary>
internal static class Level11
{
    /// <summary>A worker that runs this cluster's shards stays alive, even if it also runs a lost state's.</summary>
    public const int KnownWorkersStay = 11;

    /// <summary>A leader's heartbeat that predates the shard's first write does not count as a lost index.</summary>
    public const int RepeatedHeartbeats = 11;

    /// <summary>A scrub can prove a move's target without reading the move's dead source.</summary>
    public const int DeadSources = 11;

    /// <summary>A move adds no member while its source has only just stopped taking part.</summary>
    public const int OpeningSources = 11;
}
