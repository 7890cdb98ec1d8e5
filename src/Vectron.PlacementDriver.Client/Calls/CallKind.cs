namespace Vectron.PlacementDriver.Client.Calls;

/// <summary>Whether a call can safely be sent twice.</summary>
internal enum CallKind
{
    /// <summary>A read-only call. It can always be retried.</summary>
    Read,

    /// <summary>An idempotent call, such as a heartbeat. It can always be retried.</summary>
    Report,

    /// <summary>
    /// A call that changes state. It can be retried if it has an idempotency key, or if nothing was written.
    /// </summary>
    Write,
}
