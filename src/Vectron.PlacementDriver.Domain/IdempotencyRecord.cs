namespace Vectron.PlacementDriver.Domain;

/// <summary>The outcome of the first write under an idempotency key.</summary>
/// <param name="RequestDigest">SHA-256 of that request.</param>
/// <param name="Outcome">The outcome of that write.</param>
/// <param name="UnixMs">When the write was applied, by the cluster clock.</param>
public sealed record IdempotencyRecord(string RequestDigest, CommandOutcome Outcome, long UnixMs);
