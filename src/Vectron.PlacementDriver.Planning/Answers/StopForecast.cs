using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>What would happen to the shards if some workers stopped now.</summary>
public sealed record StopForecast
{
    /// <summary>The ids of the workers that would stop, in ascending order.</summary>
    public required ImmutableArray<ulong> WorkerIds { get; init; }

    /// <summary>Number of shards with a member on these workers.</summary>
    public required int ShardCount { get; init; }

    /// <summary>
    /// Shards that have a live majority now and would lose it, sorted by id. After the stop, only the replicas that
    /// <see cref="StateMachine.Statuses.Replica.TakesPart">take part</see> and are not behind count, and those that are
    /// expected to start a new shard.
    /// </summary>
    public required ImmutableArray<ulong> ShardsLosingQuorum { get; init; }

    /// <summary>The shards that are new and still starting, sorted by id.</summary>
    internal ImmutableArray<ulong> StartingShards { get; init; } = [];

    /// <summary>Shards that would keep their quorum but have fewer live replicas, sorted by id.</summary>
    public required ImmutableArray<ulong> ShardsLosingRedundancy { get; init; }

    /// <summary>
    /// Shards that would lose their last live and credible copy, sorted by id. A copy on another worker counts only if
    /// its replica counts for <see cref="ShardsLosingQuorum"/>.
    /// </summary>
    public required ImmutableArray<ulong> ShardsLosingLastCopy { get; init; }

    /// <summary>
    /// Shards that would keep their quorum, but be left with one live and credible copy, sorted by id.
    /// </summary>
    public required ImmutableArray<ulong> ShardsKeepingOneCopy { get; init; }

    /// <summary>Shards that already have no quorum, sorted by id.</summary>
    public required ImmutableArray<ulong> ShardsWithoutQuorum { get; init; }

    /// <summary>Shards whose lost replicas could not be replaced on other workers, sorted by id.</summary>
    public required ImmutableArray<ulong> UnrepairableShards { get; init; }

    /// <summary>
    /// Shards that would keep their replicas on the stopped workers, sorted by id. The driver would not replace those
    /// replicas, because a replacement might end up without the shard's data.
    /// </summary>
    public required ImmutableArray<ulong> ShardsKeepingReplicas { get; init; }

    /// <summary>Whether the workers' replicas could be drained without risking an empty copy.</summary>
    public required bool CanDrain { get; init; }

    /// <summary>Number of shards whose routes include one of these workers.</summary>
    public required int RoutedShardCount { get; init; }

    /// <summary>
    /// Number of shards that would lose their quorum if both these workers and all workers in maintenance stopped.
    /// </summary>
    public required int LosingQuorumWithMaintenanceCount { get; init; }

    /// <summary>Other workers that are in maintenance. If they stopped too, a shard would lose its quorum.</summary>
    public required ImmutableArray<ulong> ConflictingWorkerIds { get; init; }

    /// <summary>Sentences that explain the forecast to an operator.</summary>
    public required ImmutableArray<string> Sentences { get; init; }

    /// <summary>Whether no shard would lose its quorum or its last credible copy.</summary>
    public bool CanStop => ShardsLosingQuorum.IsEmpty && ShardsLosingLastCopy.IsEmpty;
}
