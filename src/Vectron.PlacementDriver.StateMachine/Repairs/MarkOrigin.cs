namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>When a scrub first marked a copy.</summary>
/// <param name="Epoch">The shard's epoch, which shows whether a restore has followed.</param>
/// <param name="UnixMs">The time, by the cluster clock.</param>
public sealed record MarkOrigin(ulong Epoch, long UnixMs);
