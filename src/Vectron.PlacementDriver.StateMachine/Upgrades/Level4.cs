namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 4.</summary>
internal static class Level4
{
    /// <summary>
    /// The removal of a replica relies only on copies that are proven complete. A short Raft log does not count as
    /// proof that a new replica is complete.
    /// </summary>
    public const int ProvenRemovals = 4;

    /// <summary>
    /// A worker that has probably crashed is suspect, and ranks lower in routes until its next heartbeat.
    /// </summary>
    public const int SuspectWorkers = 4;

    /// <summary>Scrubs are recorded, and routes avoid replicas with a poor index.</summary>
    public const int ScrubRecords = 4;

    /// <summary>A search-only worker is in a route only while its copy can be complete.</summary>
    public const int SearchCopies = 4;

    /// <summary>
    /// Each collection is spread over its workers. A worker of unknown size gets an estimated capacity.
    /// </summary>
    public const int CollectionSpread = 4;

    /// <summary>
    /// Balancing leaves room for repairs under every limit on concurrent moves. Stalled moves do not block repairs.
    /// </summary>
    public const int RepairsFirst = 4;

    /// <summary>
    /// The state records when a worker joined or changed its location or size, so that planners can delay moves. It
    /// also records which replicas an operator placed, so that planners leave them alone. A move is cancelled if it is
    /// no longer needed.
    /// </summary>
    public const int PatientPlanning = 4;
}
