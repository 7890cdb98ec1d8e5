using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>A shard that was checked by a scrub, which compares replicas to find missing vectors.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">The shard's epoch during the scrub.</param>
[method: JsonConstructor]
public readonly record struct CheckedShard(ulong ShardId, ulong Epoch);
