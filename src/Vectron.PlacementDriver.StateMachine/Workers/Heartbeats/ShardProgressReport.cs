using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>The progress of a replica, as its worker reports it in a heartbeat.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="AppliedIndex">
/// The last log index that the replica has applied. It is 0 if the worker has not written to the shard since the
/// worker's process started.
/// </param>
/// <param name="ShardEpoch">The epoch that the worker has adopted; 0 when unknown.</param>
[method: JsonConstructor]
public readonly record struct ShardProgressReport(ulong ShardId, ulong AppliedIndex, ulong ShardEpoch);
