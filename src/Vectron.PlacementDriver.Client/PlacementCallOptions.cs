namespace Vectron.PlacementDriver.Client;

/// <summary>Overrides the client's options for one call.</summary>
public sealed record PlacementCallOptions
{
    /// <summary>Overrides <see cref="PlacementDriverClientOptions.CallTimeout"/>. Must be positive.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>
    /// Overrides <see cref="PlacementDriverClientOptions.AttemptTimeout"/>. Must be positive. Raise it for a slow call
    /// that would otherwise time out and be retried.
    /// </summary>
    public TimeSpan? AttemptTimeout { get; init; }

    /// <summary>Overrides <see cref="PlacementDriverClientOptions.Consistency"/>.</summary>
    public Consistency? Consistency { get; init; }

    /// <summary>
    /// The write's idempotency key. The driver applies a write only once per key, and remembers keys for 10 minutes. If
    /// null, the client generates a key. If empty, no key is sent, and the write is retried only if the failed attempt
    /// is known to have written nothing. Set a key yourself to retry a write from another client or process.
    /// </summary>
    public string? IdempotencyKey { get; init; }
}
