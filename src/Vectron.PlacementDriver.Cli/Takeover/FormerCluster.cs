using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>What the old driver reports about its cluster.</summary>
/// <param name="Workers">The result of ListWorkers.</param>
/// <param name="Rerankers">The result of ListRerankers.</param>
/// <param name="Names">The result of ListCollections.</param>
/// <param name="Collections">The answer of GetCollectionStatus for each name, in the order of the names.</param>
/// <param name="Addresses">
/// The result of ListWorkersForCollection for each name, in the same order; null if unsupported.
/// </param>
/// <param name="UnsupportedCalls">Calls that the driver does not support.</param>
internal sealed record FormerCluster(
    ImmutableArray<WorkerInfo> Workers,
    ImmutableArray<RerankerInfo> Rerankers,
    ImmutableArray<string> Names,
    ImmutableArray<GetCollectionStatusResponse> Collections,
    ImmutableArray<ImmutableArray<string>>? Addresses,
    ImmutableArray<string> UnsupportedCalls)
{
    private const int MaxDifferences = 1;

    /// <summary>
    /// Finds a difference between two reads of the cluster, ignoring volatile data; null if the reads agree.
    /// </summary>
    public string? FindDifference(FormerCluster other)
    {
        var (ownFacts, otherFacts) = (Facts(), other.Facts());
        var differing = ownFacts.Except(otherFacts).Concat(otherFacts.Except(ownFacts)).Take(MaxDifferences).ToArray();
        return differing.Length == 0 ? null : differing[0];
    }

    /// <summary>Whether a worker only serves searches.</summary>
    public static bool IsSearchOnly(WorkerInfo worker) => worker.Metadata.TryGetValue("role", out var role) && role == "search_only";

    // Omits heartbeat times, health and leaders, because they change in normal operation.
    private ImmutableSortedSet<string> Facts() => ImmutableSortedSet.CreateRange(StringComparer.Ordinal,
    [
        .. Workers.Select(worker => $"worker {worker.WorkerId} at {worker.GrpcAddress} and {worker.RaftAddress}"),
        .. Rerankers.Select(reranker => $"reranker {reranker.RerankerId} at {reranker.GrpcAddress}"),
        .. Collections.SelectMany(collection => collection.Shards.Select(shard => string.Create(
            CultureInfo.InvariantCulture,
            $"shard {shard.ShardId} of '{collection.Name}' at epoch {shard.ShardEpoch}, keys {shard.KeyRangeStart} to {shard.KeyRangeEnd}, replicas {string.Join(", ", shard.Replicas.Order())}"))),
    ]);
}
