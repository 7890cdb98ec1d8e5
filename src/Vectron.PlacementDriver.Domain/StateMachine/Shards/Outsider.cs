namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>A member of a shard's group whose reports name no leader.</summary>
/// <param name="WorkerId">The member.</param>
/// <param name="SinceUnixMs">The time of the first of these reports, by the cluster clock.</param>
public sealed record Outsider(ulong WorkerId, long SinceUnixMs);
