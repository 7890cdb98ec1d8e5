using System.Collections.Immutable;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>One element of the assignment list in a heartbeat response: a shard replica that the worker must host.</summary>
internal sealed record Assignment
{
    /// <summary>The shard's id.</summary>
    public ulong ShardId { get; init; }

    /// <summary>The shard's collection.</summary>
    public string Collection { get; init; } = "";

    /// <summary>The vector hashes that belong to the shard.</summary>
    public KeyRange Range { get; init; }

    /// <summary>The node ids of the replicas that must form the shard's Raft group.</summary>
    public ImmutableArray<ulong> Replicas { get; init; } = [];

    /// <summary>The workers of <see cref="Replicas"/>.</summary>
    public IEnumerable<ulong> WorkerIds => Replicas.Select(NodeIds.GetWorkerId);

    /// <summary>The node id under which the worker must run the replica; null for the worker's own id.</summary>
    public ulong? NodeId { get; init; }

    /// <summary>The node id of the replica that must have no vote; null for none.</summary>
    public ulong? LearnerId { get; init; }

    /// <summary>The node id of the replica that should lead; null for no preference.</summary>
    public ulong? PreferredLeaderId { get; init; }

    /// <summary>The leader's worker id as known to the driver, or 0 if there is no leader.</summary>
    public ulong LeaderId { get; init; }

    /// <summary>
    /// The origin shards, whose keys this shard takes over in a split or merge. Empty once the shard is serving.
    /// </summary>
    public ImmutableArray<ulong> Origins { get; init; } = [];

    /// <summary>Whether the shard has stopped accepting writes.</summary>
    public bool IsSealed { get; init; }

    /// <summary>Whether the shard is replaced or deleted.</summary>
    public bool IsRetiring { get; init; }

    /// <summary>The shard's epoch.</summary>
    public ulong Epoch { get; init; }

    /// <summary>The number of components in each vector.</summary>
    public long Dimension { get; init; }

    /// <summary>The collection's distance metric.</summary>
    public string Distance { get; init; } = "";

    /// <summary>The Raft addresses of the group's initial members, by node id.</summary>
    public ImmutableSortedDictionary<ulong, string> InitialMembers { get; init; } =
        ImmutableSortedDictionary<ulong, string>.Empty;

    /// <summary>Whether to bootstrap the group from the initial members, rather than join it.</summary>
    public bool ShouldBootstrap { get; init; }
}
