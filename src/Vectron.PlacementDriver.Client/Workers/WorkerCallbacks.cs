using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Workers;

/// <summary>The callbacks through which a worker reports to the driver and receives its responses.</summary>
public sealed record WorkerCallbacks
{
    /// <summary>Describes this worker: addresses, capabilities, resources, location. Called before each registration.</summary>
    public required Func<RegisterWorkerRequest> Describe { get; init; }

    /// <summary>
    /// Returns the worker's load and shards. Called before each heartbeat. The library fills in the worker's id, the
    /// timestamp, and the node id of each running shard for which <c>ShardNodes</c> has none. After a leader has
    /// changed its group, the next three reports should have that shard's members, so that moves go on at once.
    /// With <c>split</c>, it also returns <c>ShardOrigins</c>, and each replica's vectors in <c>ShardMetrics</c>. Read
    /// that count together with the applied index in <c>ShardProgress</c>, because the driver compares copies by both.
    /// </summary>
    public required Func<HeartbeatRequest> Report { get; init; }

    /// <summary>
    /// Applies an assignment list. It should start the new replicas and stop the replicas that are no longer listed.
    /// Calls never overlap. Each list is complete, non-empty and at least as new as the previous list. If the callback
    /// throws, the list is delivered again with the next heartbeat. With <c>rejoin</c>, it must return only once no
    /// copy runs under a lower id than its <see cref="ShardAssignment.NodeId"/>, unless it must skip that shard: see
    /// <see cref="ShardAssignment.MayErase"/>. A list that was applied is not delivered again, so keep it: a replica
    /// that becomes the leader later must still bring its group in line with it.
    /// </summary>
    public required Func<ImmutableArray<ShardAssignment>, CancellationToken, Task> Apply { get; init; }

    /// <summary>
    /// Called with the reason when the driver refuses a heartbeat or its credentials, or when <see cref="Apply"/>
    /// throws. An outage is not a refusal. The worker keeps sending heartbeats. Do not stop or delete any replica in
    /// this callback.
    /// </summary>
    public Action<string> Refused { get; init; } = _ => { };
}
