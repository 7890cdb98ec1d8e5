namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>The terms on which a shard with more replicas than its replication factor may give some up.</summary>
/// <param name="Revision">The last change of the factor, restart or lag. Only a scrub that began since then counts.</param>
/// <param name="AcceptsLoss">Whether an operator has waived the scrub, and accepts that vectors may be lost.</param>
public sealed record Surplus(long Revision, bool AcceptsLoss);
