using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.SplitMerge;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>A collection of vectors.</summary>
public sealed record Collection
{
    /// <summary>The collection's unique name. Names are compared ordinally.</summary>
    public required string Name { get; init; }

    /// <summary>The number of components in each vector, at least 1.</summary>
    public required int Dimension { get; init; }

    /// <summary>How similarity is measured.</summary>
    public required Distance Distance { get; init; }

    /// <summary>
    /// The number of replicas that each shard should have. A shard has fewer if too few workers were available when
    /// it was created.
    /// </summary>
    public required int ReplicationFactor { get; init; }

    /// <summary>The rules for where the collection's replicas may be placed.</summary>
    public CollectionPlacement Placement { get; init; } = CollectionPlacement.Default;

    /// <summary>Maps keys to shards; also lists the shards in order of key range.</summary>
    public required RouteTable Routes { get; init; }

    /// <summary>The creation time, by the cluster clock.</summary>
    public required long CreatedUnixMs { get; init; }

    /// <summary>
    /// The shard count that an operator chose; null to use the cluster's setting. Merges never reduce the collection
    /// below this count.
    /// </summary>
    public int? ChosenShards { get; init; }

    /// <summary>Whether the collection is protected from deletion.</summary>
    public bool IsDeleteProtected { get; init; }

    /// <summary>The split that an operator has asked for, until it is done or called off; null for none.</summary>
    public SplitRequest? Split { get; init; }

    /// <summary>Why the last requested split was called off; null if it was not.</summary>
    public CodedMessage? SplitFailure { get; init; }
}
