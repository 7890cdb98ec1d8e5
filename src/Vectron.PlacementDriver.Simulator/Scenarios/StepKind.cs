namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>What a step does. Written in lower case with underscores in files.</summary>
internal enum StepKind
{
    /// <summary>Ends workers' processes; they stay down.</summary>
    Kill,

    /// <summary>Starts workers' processes.</summary>
    Start,

    /// <summary>Ends workers' processes and starts them again after <c>for</c>.</summary>
    Restart,

    /// <summary>Restarts workers one after the other, each in maintenance and down for the duration <c>for</c>.</summary>
    RestartInTurn,

    /// <summary>Ends workers' processes, replaces their disks with empty ones, and starts them again after <c>for</c>.</summary>
    Wipe,

    /// <summary>Cuts workers off from the driver only, forever or for the duration <c>for</c>.</summary>
    Cut,

    /// <summary>Makes workers lie, forever or for the duration <c>for</c>.</summary>
    Lie,

    /// <summary>Keeps workers from starting any replica, forever or for the duration <c>for</c>.</summary>
    Stall,

    /// <summary>
    /// Makes the replicas with which workers lead hang, forever or for the duration <c>for</c>: heartbeats continue, writes time out.
    /// </summary>
    Hang,

    /// <summary>Restarts workers with another gRPC address.</summary>
    Readdress,

    /// <summary>Asks the driver to drain workers.</summary>
    Drain,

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

    /// <summary>Applies a fault to the driver.</summary>
    Driver,
}
