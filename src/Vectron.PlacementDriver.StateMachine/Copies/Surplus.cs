namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// The conditions for removing replicas from a shard that has more replicas than its replication factor. Normally a
/// scrub must first show that no vectors would be lost: see <see cref="SurplusRule"/>.
/// </summary>
/// <param name="Revision">
/// Only a scrub that began at or after this revision can allow a removal. The revision is renewed when an operator
/// changes the replication factor or <paramref name="AcceptsLoss"/>, and when a replica restarts or falls far behind.
/// </param>
/// <param name="AcceptsLoss">Whether an operator has waived the scrub, and accepts that vectors may be lost.</param>
public sealed record Surplus(long Revision, bool AcceptsLoss);
