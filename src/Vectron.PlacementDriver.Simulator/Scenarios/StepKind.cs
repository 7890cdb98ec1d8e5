namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// The action of a step. Scenario files use these names in snake_case. Below, "the step's duration" is the value of
/// the step's <c>for</c> field.
/// </summary>
internal enum StepKind
{
    /// <summary>Kills workers. They stay down.</summary>
    Kill,

    /// <summary>Starts workers.</summary>
    Start,

    /// <summary>Kills workers and starts them again after the step's duration.</summary>
    Restart,

    /// <summary>
    /// Restarts workers one at a time. Each is put into maintenance and stays down for the step's duration.
    /// </summary>
    RestartInTurn,

    /// <summary>Kills workers, erases their disks, and starts them again after the step's duration.</summary>
    Wipe,

    /// <summary>
    /// Disconnects workers from the driver but not from each other, forever or for the step's duration.
    /// </summary>
    Cut,

    /// <summary>Disconnects workers from all other workers but not from the driver, forever or for the step's duration.</summary>
    Isolate,

    /// <summary>Makes workers send false reports, forever or for the step's duration.</summary>
    Lie,

    /// <summary>Prevents workers from starting any replica, forever or for the step's duration.</summary>
    Stall,

    /// <summary>
    /// Makes replicas on the workers hang, forever or for the step's duration. Only replicas that are shard leaders are
    /// affected. Heartbeats continue, but writes time out.
    /// </summary>
    Hang,

    /// <summary>Pauses workers briefly, so that the shards that they lead elect other leaders.</summary>
    Pause,

    /// <summary>Restarts workers with a new gRPC address.</summary>
    Readdress,

    /// <summary>Asks the driver to drain workers.</summary>
    Drain,

    /// <summary>Asks the driver to use drained workers again.</summary>
    Undrain,

    /// <summary>Asks the driver to remove workers.</summary>
    Remove,

    /// <summary>Creates a collection.</summary>
    Create,

    /// <summary>Deletes a collection.</summary>
    Delete,

    /// <summary>Asks the driver to rebalance.</summary>
    Rebalance,

    /// <summary>Changes one of the driver's settings.</summary>
    Set,

    /// <summary>Changes a collection's replication factor.</summary>
    SetFactor,

    /// <summary>Simulates a fault in the driver, such as the loss of its leader.</summary>
    Driver,

    /// <summary>The gateway sends no writes for the step's duration. It still reads and searches.</summary>
    PauseWrites,

    /// <summary>The workers' next heartbeats hang for the step's duration. They then repeat them unchanged.</summary>
    RepeatHeartbeat,

    /// <summary>Kills all running workers, and starts them again after the step's duration.</summary>
    PowerCut,

    /// <summary>Kills workers and erases their disks. They stay down.</summary>
    Destroy,

    /// <summary>Some of the gateway's writes update earlier vectors, forever or for the step's duration.</summary>
    UpdateVectors,

    /// <summary>Some of the gateway's writes delete earlier vectors, forever or for the step's duration.</summary>
    DeleteVectors,

    /// <summary>Gives workers the recommended changes. Those that run are down for the step's duration.</summary>
    Upgrade,

    /// <summary>The workers' copies lose their last writes, and nobody notices.</summary>
    LoseWrites,

    /// <summary>Does what <c>vectron-pd scrub --all</c> does.</summary>
    Scrub,

    /// <summary>Does what <c>vectron-pd repair --all</c> does.</summary>
    Repair,

    /// <summary>Asks for a collection to be split into a number of shards.</summary>
    Split,

    /// <summary>Asks the driver to drain workers together, and to retire their ids.</summary>
    Decommission,

    /// <summary>The workers' followers apply only a few writes a second, forever or for the step's duration.</summary>
    Slow,

    /// <summary>Other files fill the workers' disks up to a percentage.</summary>
    FillDisk,

    /// <summary>Asks the driver to put workers in a pool, by their Raft addresses.</summary>
    AddToPool,

    /// <summary>Asks the driver to move a collection to a pool.</summary>
    SetPool,
}
