using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>A shard that is assigned to a worker but was not running at the worker's last heartbeat.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="SinceUnixMs">
/// The time of the first heartbeat that did not report the shard, by the cluster clock. Reset when the worker returns
/// after the down timeout.
/// </param>
[method: JsonConstructor]
public readonly record struct StoppedShard(ulong ShardId, long SinceUnixMs) : IShardKeyed;
