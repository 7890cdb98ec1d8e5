using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>The cluster state as reported by the old driver, which is being replaced.</summary>
/// <param name="Workers">The result of ListWorkers.</param>
/// <param name="Rerankers">The result of ListRerankers.</param>
/// <param name="CollectionNames">The result of ListCollections.</param>
/// <param name="Collections">
/// The result of GetCollectionStatus for each collection, in the order of <paramref name="CollectionNames"/>.
/// </param>
/// <param name="AddressesByCollection">
/// The result of ListWorkersForCollection for each collection, in the same order; null if the old driver does not
/// support that call.
/// </param>
/// <param name="UnsupportedCalls">The calls that the old driver does not support.</param>
internal sealed record OldClusterState(
    ImmutableArray<WorkerInfo> Workers,
    ImmutableArray<RerankerInfo> Rerankers,
    ImmutableArray<string> CollectionNames,
    ImmutableArray<GetCollectionStatusResponse> Collections,
    ImmutableArray<ImmutableArray<string>>? AddressesByCollection,
    ImmutableArray<string> UnsupportedCalls)
{
    private const int MaxDifferences = 1;

    /// <summary>
    /// Finds a difference between two reads of the cluster, ignoring volatile data; null if the reads agree.
    /// </summary>
    public string? FindDifference(OldClusterState other)
    {
        var (ownFacts, otherFacts) = (GetStableFacts(), other.GetStableFacts());
        var differences = ownFacts.Except(otherFacts).Concat(otherFacts.Except(ownFacts)).Take(MaxDifferences).ToArray();
        return differences.Length == 0 ? null : differences[0];
    }

    /// <summary>Whether a worker only serves searches.</summary>
    public static bool IsSearchOnly(WorkerInfo worker) => worker.Metadata.TryGetValue("role", out var role) && role == "search_only";

    // Omits heartbeat times, health and leaders, because they change in normal operation.
    private ImmutableSortedSet<string> GetStableFacts() => ImmutableSortedSet.CreateRange(StringComparer.Ordinal,
    [
        .. Workers.Select(worker => $"worker {worker.WorkerId} at {worker.GrpcAddress} and {worker.RaftAddress}"),
        .. Rerankers.Select(reranker => $"reranker {reranker.RerankerId} at {reranker.GrpcAddress}"),
        .. Collections.SelectMany(collection => collection.Shards.Select(shard => string.Create(
            CultureInfo.InvariantCulture,
            $"shard {shard.ShardId} of '{collection.Name}' at epoch {shard.ShardEpoch}, keys {shard.KeyRangeStart} to {shard.KeyRangeEnd}, replicas {string.Join(", ", shard.Replicas.Order())}"))),
    ]);
}
