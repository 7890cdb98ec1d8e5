namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Classifies calls by whether they can safely be retried.</summary>
internal enum CallKind
{
    /// <summary>A read-only call. It can always be retried.</summary>
    Read,

    /// <summary>
    /// An idempotent call that reports data to the driver, such as a heartbeat. It can always be retried.
    /// </summary>
    Report,

    /// <summary>
    /// A call that changes state. It can be retried if it has an idempotency key, or if the failed attempt is known to
    /// have written nothing.
    /// </summary>
    Write,
}
