using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Domain.Collections;

/// <summary>A collection of vectors.</summary>
public sealed record Collection
{
    /// <summary>Unique; compared ordinally.</summary>
    public required string Name { get; init; }

    /// <summary>Components of each vector, at least 1.</summary>
    public required int Dimension { get; init; }

    /// <summary>How similarity is measured.</summary>
    public required Distance Distance { get; init; }

    /// <summary>Replicas that each shard should have. A shard has fewer when too few workers were available at creation.</summary>
    public required int ReplicationFactor { get; init; }

    /// <summary>Where its replicas may be.</summary>
    public CollectionPlacement Placement { get; init; } = CollectionPlacement.Anywhere;

    /// <summary>Maps keys to shards; also lists the shards in order of key range.</summary>
    public required RouteTable Routes { get; init; }

    /// <summary>When it was created, cluster clock.</summary>
    public required long CreatedUnixMs { get; init; }

    /// <summary>The number of shards that an operator chose, below which merges do not go; null for the cluster's setting.</summary>
    public int? ChosenShards { get; init; }

    /// <summary>Whether it cannot be deleted.</summary>
    public bool IsDeleteProtected { get; init; }
}
