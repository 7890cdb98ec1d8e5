namespace Vectron.PlacementDriver.StateMachine.Idempotency;

/// <summary>The outcome of the first write under an idempotency key.</summary>
/// <param name="RequestDigest">The SHA-256 hash of that write's request.</param>
/// <param name="Outcome">The outcome of that write.</param>
/// <param name="UnixMs">When the write was applied, by the cluster clock.</param>
public sealed record IdempotencyRecord(string RequestDigest, CommandOutcome Outcome, long UnixMs);
