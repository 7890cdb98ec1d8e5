using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Rerankers;

/// <summary>A process that reranks search results.</summary>
public sealed record Reranker
{
    /// <summary>Its id, starting at 1.</summary>
    public required ulong Id { get; init; }

    /// <summary>host:port for gateways. It identifies the reranker.</summary>
    public required string GrpcAddress { get; init; }

    /// <summary>The capabilities that it announced, sorted ordinally without duplicates.</summary>
    public ImmutableArray<string> Capabilities { get; init; } = [];

    /// <summary>The resources of its machine.</summary>
    public WorkerResources Resources { get; init; } = new(0, 0, 0);

    /// <summary>Its location.</summary>
    public WorkerLocation Location { get; init; } = new("", "", "");

    /// <summary>
    /// Whether it has registered or sent a heartbeat within the configured time, as of the leader's last check.
    /// </summary>
    public bool Healthy { get; init; }

    /// <summary>When it last registered, by the cluster clock.</summary>
    public long RegisteredUnixMs { get; init; }

    /// <summary>When it last registered or sent a heartbeat, by the cluster clock.</summary>
    public long LastHeartbeatUnixMs { get; init; }

    /// <summary>Its last reported load; the counts of vectors and shards stay 0.</summary>
    public WorkerLoad Load { get; init; } = WorkerLoad.None;
}
