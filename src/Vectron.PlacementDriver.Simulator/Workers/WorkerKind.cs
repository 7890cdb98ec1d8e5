namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The worker implementations that can be simulated.</summary>
public enum WorkerKind
{
    /// <summary>
    /// Like <see cref="Today"/>, but its snapshots carry vectors, and it keeps its applied index across restarts. It
    /// announces the capability <c>full_snapshots</c>.
    /// </summary>
    FullSnapshots,

    /// <summary>
    /// The Vectron worker as it exists today. Its snapshots carry no vectors, so a new replica never gets the vectors
    /// of compacted log entries.
    /// </summary>
    Today,

    /// <summary>
    /// A basic worker, which implements only the original specification. It reports only the leaders of its shards, and
    /// ignores epochs. Its snapshots carry vectors, but it does not announce that capability.
    /// </summary>
    Specification,

    /// <summary>
    /// Like <see cref="FullSnapshots"/>, but it does not save its applied index. After a restart, a replica of an idle
    /// shard may report 0 until the next write. Other replicas ignore the vectors in its snapshots meanwhile.
    /// </summary>
    ForgetsIndex,
}
