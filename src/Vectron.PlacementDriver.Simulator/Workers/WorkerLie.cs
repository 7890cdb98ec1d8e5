namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The kinds of false reports that a worker can send.</summary>
internal enum WorkerLie
{
    /// <summary>The worker's reports are accurate.</summary>
    None,

    /// <summary>The worker claims to run other workers' shards.</summary>
    RunsForeignShards,

    /// <summary>The worker reports a leader that is not a member of the shard's group.</summary>
    NamesStrangeLeader,

    /// <summary>The worker reports outdated epochs.</summary>
    ReportsLowerEpoch,

    /// <summary>The worker claims to be the leader and only member of every shard that it runs.</summary>
    ClaimsToLeadAlone,
}
