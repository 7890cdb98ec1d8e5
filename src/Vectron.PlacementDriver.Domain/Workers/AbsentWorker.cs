namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// A worker that is no longer listed. Its id is bound to its disk and never reused. A worker that was forgotten after a
/// long silence is listed again when it sends a heartbeat or registers. A removed worker returns only by registering
/// again. A retired worker returns only by registering with its old disk.
/// </summary>
/// <param name="Worker">The worker's last known state, without replicas.</param>
/// <param name="SinceUnixMs">When it was removed from the list of workers, by the cluster clock.</param>
/// <param name="Removed">
/// True if an operator removed the worker or its disk is lost. Its heartbeats are then rejected.
/// </param>
public sealed record AbsentWorker(Worker Worker, long SinceUnixMs, bool Removed);
