namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>An idempotency key and its outcome, as stored in a snapshot. Records are written oldest first.</summary>
internal sealed record SnapshotIdempotencyRecord(string Key, string RequestDigest, CommandOutcome Outcome, long UnixMs);
