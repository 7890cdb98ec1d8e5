namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>The health of a worker. Draining and maintenance are set by an operator and do not affect health.</summary>
public enum WorkerHealth
{
    /// <summary>The worker sends heartbeats and serves its shards.</summary>
    Up,

    /// <summary>The worker has registered, and its first heartbeat has not arrived yet.</summary>
    Joining,

    /// <summary>
    /// The worker sends heartbeats, but has one of two problems: some of its replicas hang, or it gets an empty
    /// assignment list because the data on its disk does not match the driver's state.
    /// </summary>
    Impaired,

    /// <summary>The worker has sent no heartbeat for <c>unhealthy_after_ms</c>. It keeps its replicas.</summary>
    Silent,

    /// <summary>The worker has sent no heartbeat for <c>down_after_ms</c>. Its replicas are dead.</summary>
    Down,

    /// <summary>The worker's disk is lost, and its id is never used again. Its replicas are dead.</summary>
    Retired,
}
