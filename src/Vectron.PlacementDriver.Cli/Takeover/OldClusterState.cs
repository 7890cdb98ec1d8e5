using System.Collections.Immutable;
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
    /// <summary>How many replicas on search-only workers were dropped, by shard id.</summary>
    public IReadOnlyDictionary<uint, int> DroppedReplicaCounts { get; private init; } = new Dictionary<uint, int>();

    /// <summary>
    /// Returns the state without the replicas on search-only workers. The old driver assigns such replicas when it
    /// repairs or balances, but those workers never take part in a group.
    /// </summary>
    public OldClusterState WithoutSearchOnlyReplicas()
    {
        var searchOnlyIds = Workers.Where(IsSearchOnly)
            .Select(worker => ImportRequestBuilder.ParseId(worker.WorkerId))
            .OfType<ulong>()
            .ToHashSet();
        var collections = Collections.Select(collection => collection.Clone()).ToImmutableArray();
        var droppedCounts = new Dictionary<uint, int>();
        foreach (var shard in collections.SelectMany(collection => collection.Shards))
        {
            foreach (var id in shard.Replicas.Where(searchOnlyIds.Contains).ToArray())
            {
                shard.Replicas.Remove(id);
                droppedCounts[shard.ShardId] = droppedCounts.GetValueOrDefault(shard.ShardId) + 1;
            }
        }

        return this with { Collections = collections, DroppedReplicaCounts = droppedCounts };
    }

    /// <summary>
    /// Returns a shard's epoch without the changes that added its dropped replicas. The new driver distrusts one
    /// replica for each epoch after the first. It then raises the epoch by far more than is subtracted here.
    /// </summary>
    public ulong GetEpochToImport(ShardStatus shard)
    {
        var droppedCount = (ulong)DroppedReplicaCounts.GetValueOrDefault(shard.ShardId);
        return shard.ShardEpoch - Math.Min(droppedCount, shard.ShardEpoch);
    }

    /// <summary>
    /// Finds a difference between two reads of the cluster, ignoring volatile data; null if the reads agree.
    /// </summary>
    public string? FindDifference(OldClusterState other)
    {
        var ownFacts = GetStableFacts().ToImmutableSortedSet(StringComparer.Ordinal);
        var otherFacts = other.GetStableFacts().ToImmutableSortedSet(StringComparer.Ordinal);
        var onlyInOwn = ownFacts.Except(otherFacts);
        var onlyInOther = otherFacts.Except(ownFacts);
        return onlyInOwn.Concat(onlyInOther).FirstOrDefault();
    }

    /// <summary>Whether a worker only serves searches.</summary>
    public static bool IsSearchOnly(WorkerInfo worker) => worker.Metadata.TryGetValue("role", out var role) && role == "search_only";

    // Omits heartbeat times, health and leaders, because they change in normal operation.
    private IEnumerable<string> GetStableFacts()
    {
        foreach (var worker in Workers)
        {
            yield return $"worker {worker.WorkerId} at {worker.GrpcAddress} and {worker.RaftAddress}";
        }

        foreach (var reranker in Rerankers)
        {
            yield return $"reranker {reranker.RerankerId} at {reranker.GrpcAddress}";
        }

        foreach (var collection in Collections)
        {
            foreach (var shard in collection.Shards)
            {
                var replicas = string.Join(", ", shard.Replicas.Order());
                yield return $"shard {shard.ShardId} of '{collection.Name}' at epoch {shard.ShardEpoch}, "
                    + $"keys {shard.KeyRangeStart} to {shard.KeyRangeEnd}, replicas {replicas}";
            }
        }
    }
}
