using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>A replica that is far behind its group, as of its worker's last heartbeat.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Applied">The last log index that the replica is known to have applied; 0 for none.</param>
/// <param name="GroupIndex">The highest index that the other members have applied.</param>
/// <param name="SinceUnixMs">When the replica was found to be behind, by the cluster clock.</param>
/// <param name="QuietSinceUnixMs">
/// Since when the replica has named a leader while the shard took no writes; 0 if it names no leader.
/// </param>
[method: JsonConstructor]
public readonly record struct LagRecord(
    ulong ShardId, ulong Applied, ulong GroupIndex, long SinceUnixMs, long QuietSinceUnixMs) : IShardKeyed
{
    /// <summary>The number of log entries by which the replica is behind.</summary>
    internal ulong EntryCount => GroupIndex - Applied;
}
