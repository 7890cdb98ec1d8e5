namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The health of a worker. Draining and maintenance are set by an operator and do not affect health.</summary>
public enum WorkerHealth
{
    /// <summary>The worker sends heartbeats and serves.</summary>
    Up,

    /// <summary>The worker has registered, and its first heartbeat has not arrived yet.</summary>
    Joining,

    /// <summary>
    /// The worker sends heartbeats, but some replicas hang, or it gets empty lists because its disk does not match the
    /// state.
    /// </summary>
    Impaired,

    /// <summary>The worker has sent no heartbeat for <c>unhealthy_after_ms</c>. It keeps its replicas.</summary>
    Silent,

    /// <summary>The worker has sent no heartbeat for <c>down_after_ms</c>. Its replicas are dead.</summary>
    Down,

    /// <summary>The worker's disk is lost, and its id is never used again. Its replicas are dead.</summary>
    Retired,
}
