using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>How much of a shard's log a replica has applied, as its worker last reported.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Applied">The last applied log index, at least 1.</param>
[method: JsonConstructor]
public readonly record struct ReplicaIndex(ulong ShardId, ulong Applied) : IShardKeyed;
