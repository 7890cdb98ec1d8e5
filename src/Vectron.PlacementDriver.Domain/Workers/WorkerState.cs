namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// Whether a worker has sent a heartbeat since it last started. Persisted by name. Draining, maintenance, down and
/// retired are separate properties of <see cref="Worker"/>, because they survive a restart.
/// </summary>
public enum WorkerState
{
    /// <summary>The worker has registered but not sent a heartbeat yet, and gets no replicas.</summary>
    Joining,

    /// <summary>The worker has sent a heartbeat since it registered.</summary>
    Ready,
}
