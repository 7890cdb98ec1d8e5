namespace Vectron.PlacementDriver.Domain;

/// <summary>A command that is proposed to the log.</summary>
/// <param name="Id">
/// The proposal's id. The proposing node chooses it, and uses it to return the outcome to the right caller.
/// </param>
/// <param name="Command">The command to apply.</param>
/// <param name="Key">The idempotency key of a caller that may retry; null for none.</param>
public sealed record Proposal(Guid Id, Command Command, IdempotencyKey? Key = null);
