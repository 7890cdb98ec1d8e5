using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>The node id under which a worker runs a shard, if that is not the worker's id.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="NodeId">The replica's id in the shard's Raft group.</param>
[method: JsonConstructor]
public readonly record struct ShardNodeReport(ulong ShardId, ulong NodeId);
