namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>Which fields of the protocol a worker uses. What it cannot report is unknown, not failed.</summary>
public enum WorkerProtocol
{
    /// <summary>It names shard leaders, and has never sent a field beyond the original specification.</summary>
    Basic,

    /// <summary>It has sent a later field at least once, so an empty list in its heartbeat means "none".</summary>
    Extended,
}
