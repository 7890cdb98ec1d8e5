namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>
/// Which fields of the protocol a worker uses. If a worker cannot report something, it counts as unknown, not as
/// failed.
/// </summary>
public enum WorkerProtocol
{
    /// <summary>It names shard leaders, and has never sent a field beyond the original specification.</summary>
    Basic,

    /// <summary>It has sent a later field at least once, so an empty list in its heartbeat means "none".</summary>
    Extended,
}
