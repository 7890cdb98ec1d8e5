namespace Vectron.PlacementDriver.Domain;

/// <summary>A command that is proposed to the log.</summary>
/// <param name="Id">Chosen by the proposing node, to match the outcome to its caller.</param>
/// <param name="Command">The command to apply.</param>
/// <param name="Key">Set by callers that may retry.</param>
public sealed record Proposal(Guid Id, Command Command, IdempotencyKey? Key = null);
