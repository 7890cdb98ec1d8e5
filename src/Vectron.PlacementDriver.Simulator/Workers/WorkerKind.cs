namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The worker programs that are simulated.</summary>
public enum WorkerKind
{
    /// <summary>Today's worker with snapshots that carry vectors. It announces the capability <c>full_snapshots</c>.</summary>
    FullSnapshots,

    /// <summary>Today's worker. Its snapshots carry no vectors, so a replica never gets what was compacted out of the log.</summary>
    Today,

    /// <summary>
    /// A worker built from the specification alone. It reports only the leaders of its shards, and knows no epochs. Its
    /// snapshots carry vectors, but it does not announce that.
    /// </summary>
    Specification,
}
