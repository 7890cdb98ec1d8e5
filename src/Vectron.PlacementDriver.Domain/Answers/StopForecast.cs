using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>What would happen to the shards if some workers stopped now.</summary>
public sealed record StopForecast
{
    /// <summary>The workers, ascending.</summary>
    public required ImmutableArray<ulong> WorkerIds { get; init; }

    /// <summary>Number of shards with a member on these workers.</summary>
    public required int Shards { get; init; }

    /// <summary>Shards that would lose their quorum and stop serving, ascending.</summary>
    public required ImmutableArray<ulong> LosesQuorum { get; init; }

    /// <summary>Shards that would keep their quorum but have fewer live replicas, ascending.</summary>
    public required ImmutableArray<ulong> LosesRedundancy { get; init; }

    /// <summary>Shards that have no quorum even now, ascending.</summary>
    public required ImmutableArray<ulong> WithoutQuorum { get; init; }

    /// <summary>Shards whose lost replicas could not be replaced on other workers, ascending.</summary>
    public required ImmutableArray<ulong> CannotRefill { get; init; }

    /// <summary>
    /// Shards whose replicas would stay on these workers because new replicas might be empty. Sorted by id.
    /// </summary>
    public required ImmutableArray<ulong> KeepsReplicas { get; init; }

    /// <summary>Number of shards whose routes include one of these workers.</summary>
    public required int Routed { get; init; }

    /// <summary>Number of shards that would lose their quorum if all other workers in maintenance stopped too.</summary>
    public required int LosesQuorumWithMaintenance { get; init; }

    /// <summary>The forecast in sentences.</summary>
    public required ImmutableArray<string> Sentences { get; init; }

    /// <summary>Whether no shard would lose its quorum.</summary>
    public bool CanStop => LosesQuorum.IsEmpty;
}
