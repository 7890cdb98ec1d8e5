using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>A shard whose replicas a scrub has compared.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">Its epoch during the scrub.</param>
[method: JsonConstructor]
public readonly record struct CheckedShard(ulong ShardId, ulong Epoch);
