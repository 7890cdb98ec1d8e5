namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// A worker that is no longer listed. Its id is bound to its disk and never reused. A forgotten worker returns when it
/// sends a heartbeat or registers, a removed one when it registers, and a retired one only when it registers with its
/// old disk.
/// </summary>
/// <param name="Worker">Its last known state, without replicas.</param>
/// <param name="SinceUnixMs">When it was unlisted, by the cluster clock.</param>
/// <param name="Removed">Whether an operator removed it or its disk is lost. Its heartbeats are then refused.</param>
public sealed record AbsentWorker(Worker Worker, long SinceUnixMs, bool Removed);
