namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Records that no replica's searches found a vector in a written shard. Either all vectors were deleted, or every
/// replica has lost its store or its index. Only an operator knows which.
/// </summary>
/// <param name="AppliedIndex">The shard's highest applied index when the scrub began.</param>
/// <param name="IsConfirmed">Whether an operator has confirmed that the shard should be empty at that index.</param>
public sealed record Emptiness(ulong AppliedIndex, bool IsConfirmed);
