using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>A replica's view of who leads its shard.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="LeaderId">The leader's node id; 0 if the replica does not know of a leader.</param>
[method: JsonConstructor]
public readonly record struct ShardLeaderReport(ulong ShardId, ulong LeaderId) : IShardKeyed;
