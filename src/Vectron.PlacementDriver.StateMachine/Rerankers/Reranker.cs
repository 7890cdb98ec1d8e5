using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Rerankers;

/// <summary>A process that reranks search results.</summary>
public sealed record Reranker
{
    /// <summary>The reranker's id, starting at 1.</summary>
    public required ulong Id { get; init; }

    /// <summary>The host:port that gateways call. This address identifies the reranker.</summary>
    public required string GrpcAddress { get; init; }

    /// <summary>The capabilities that the reranker announced, sorted ordinally without duplicates.</summary>
    public ImmutableArray<string> Capabilities { get; init; } = [];

    /// <summary>The resources of the reranker's machine.</summary>
    public WorkerResources Resources { get; init; } = new(0, 0, 0);

    /// <summary>The reranker's location.</summary>
    public WorkerLocation Location { get; init; } = new("", "", "");

    /// <summary>
    /// Whether the reranker has registered or sent a heartbeat within the configured time, as of the leader's last
    /// check.
    /// </summary>
    public bool Healthy { get; init; }

    /// <summary>When the reranker last registered, by the cluster clock.</summary>
    public long RegisteredUnixMs { get; init; }

    /// <summary>When the reranker last registered or sent a heartbeat, by the cluster clock.</summary>
    public long LastHeartbeatUnixMs { get; init; }

    /// <summary>The reranker's last reported load; its vector and shard counts are always 0.</summary>
    public WorkerLoad Load { get; init; } = WorkerLoad.None;
}
