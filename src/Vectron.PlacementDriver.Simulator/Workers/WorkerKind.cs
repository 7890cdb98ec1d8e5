namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The worker programs that are simulated.</summary>
public enum WorkerKind
{
    /// <summary>Like today's worker, but its snapshots carry vectors. It announces the capability <c>full_snapshots</c>.</summary>
    FullSnapshots,

    /// <summary>
    /// Today's worker. Its snapshots carry no vectors, so a new replica never gets the vectors of compacted log
    /// entries.
    /// </summary>
    Today,

    /// <summary>
    /// A worker built from the specification alone. It reports only the leaders of its shards, and knows no epochs. Its
    /// snapshots carry vectors, but the worker does not announce that capability.
    /// </summary>
    Specification,
}
