namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>Why a worker does not get its assignment list. In each case it keeps the shards that it has.</summary>
public enum ListObstacle
{
    /// <summary>The worker gets its list.</summary>
    None,

    /// <summary>
    /// The heartbeat names a shard of a lost state. It is refused without an epoch, which could make the worker ignore
    /// its own cluster.
    /// </summary>
    LostShard,

    /// <summary>The worker is not listed. Its heartbeat is refused.</summary>
    UnknownWorker,

    /// <summary>The cluster is frozen. The worker gets an empty list.</summary>
    Freeze,

    /// <summary>The worker reports a newer state than the driver has. It gets an empty list.</summary>
    LaterState,

    /// <summary>The worker runs a shard that was never assigned to it. Its heartbeat is refused.</summary>
    StrangeShard,
}
