using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>Asks a shard's leader to transfer leadership to another replica.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">The shard's epoch in the state that the request is based on.</param>
/// <param name="LeaderId">The replica that should lead; 0 withdraws a request.</param>
[method: JsonConstructor]
public readonly record struct LeaderPreference(ulong ShardId, ulong Epoch, ulong LeaderId);
