namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// Which fields of the protocol a worker uses. If a worker does not support a field, the driver treats the missing
/// value as unknown, not as a failure.
/// </summary>
public enum WorkerProtocol
{
    /// <summary>
    /// The worker reports shard leaders, and has never sent a field beyond the original specification.
    /// </summary>
    Basic,

    /// <summary>
    /// The worker has sent a newer field at least once, so an empty list in its heartbeat means "none" rather than
    /// "not supported".
    /// </summary>
    Extended,
}
