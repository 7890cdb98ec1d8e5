namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The health of a worker. Draining and maintenance are an operator's choices and do not change it.</summary>
public enum WorkerHealth
{
    /// <summary>It sends heartbeats and serves.</summary>
    Up,

    /// <summary>It has registered, and its first heartbeat has not arrived yet.</summary>
    Joining,

    /// <summary>It sends heartbeats, but some replicas hang, or it gets empty lists because its disk does not match the state.</summary>
    Impaired,

    /// <summary>It has sent no heartbeat for <c>unhealthy_after_ms</c>. It keeps its replicas.</summary>
    Silent,

    /// <summary>It has sent no heartbeat for <c>down_after_ms</c>. Its replicas are dead.</summary>
    Down,

    /// <summary>Its disk is lost, and its id is never used again. Its replicas are dead.</summary>
    Retired,
}
