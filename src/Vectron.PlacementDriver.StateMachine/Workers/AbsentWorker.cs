namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// A worker that is no longer listed. Its id is bound to its disk and is never given to another worker. A worker that
/// was forgotten after a long silence is listed again when it sends a heartbeat or registers. A removed worker is
/// listed again only if it registers. A retired worker is listed again only if its old disk turns up and the worker
/// registers with that disk.
/// </summary>
/// <param name="Worker">The worker's last known state, without replicas.</param>
/// <param name="SinceUnixMs">When it was removed from the list of workers, by the cluster clock.</param>
/// <param name="Removed">
/// True if the worker was removed by an operator, or if it is retired. Its heartbeats are then rejected.
/// </param>
public sealed record AbsentWorker(Worker Worker, long SinceUnixMs, bool Removed);
