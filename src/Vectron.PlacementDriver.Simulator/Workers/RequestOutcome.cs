namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>The outcome of a gateway's request to a worker.</summary>
internal enum RequestOutcome
{
    /// <summary>The vector was written or found.</summary>
    Served,

    /// <summary>The worker does not run the shard, or is still loading it after a restart.</summary>
    NotHere,

    /// <summary>
    /// A written vector was not found, because it was lost or is in another shard. This always fails the run.
    /// </summary>
    WrongAnswer,

    /// <summary>The request's shard epoch differs from the one that the worker knows.</summary>
    StaleEpoch,

    /// <summary>The worker cannot commit: the shard has no leader, the worker is not a member, or its replica hangs.</summary>
    NoLeader,

    /// <summary>A copy that lacks vectors served the request, although another running replica has them all.</summary>
    Incomplete,

    /// <summary>
    /// A search was served by one of the shard's initial members while that member was still catching up. The driver
    /// cannot detect this state from the member's heartbeats.
    /// </summary>
    Behind,

    /// <summary>A fan-out search also covered a deleted collection of the same name, and found its vectors.</summary>
    DeletedVectors,

    /// <summary>
    /// A search was served by a replica that was installing a snapshot. An install can begin between two heartbeats,
    /// while gateways still have the replica in their routes.
    /// </summary>
    Installing,

    /// <summary>The worker holds the call, because the shard is sealed. The call may time out so.</summary>
    Held,
}
