using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>A shard that is assigned to a worker but was not running at the worker's last heartbeat.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="SinceUnixMs">
/// The time of the first heartbeat that did not report the shard, by the cluster clock. This time is reset if the
/// worker comes back after being silent for at least <c>down_after_ms</c>.
/// </param>
[method: JsonConstructor]
public readonly record struct StoppedShard(ulong ShardId, long SinceUnixMs) : IShardKeyed;
