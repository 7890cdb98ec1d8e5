namespace Vectron.PlacementDriver.Domain.Serialization;

/// <summary>An idempotency key and its outcome, as stored in a snapshot. The oldest key is written first.</summary>
internal sealed record SnapshotIdempotencyRecord(string Key, string RequestDigest, CommandOutcome Outcome, long UnixMs);
