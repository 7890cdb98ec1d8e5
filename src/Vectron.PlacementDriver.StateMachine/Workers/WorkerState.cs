namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// Whether a worker has sent a heartbeat since it last started. The values are persisted by name. Whether a worker is
/// draining, in maintenance, down or retired is stored in separate properties of <see cref="Worker"/>, because those
/// conditions survive a restart.
/// </summary>
public enum WorkerState
{
    /// <summary>The worker has registered but not sent a heartbeat yet, and gets no replicas.</summary>
    Joining,

    /// <summary>The worker has sent a heartbeat since it registered.</summary>
    Ready,
}
