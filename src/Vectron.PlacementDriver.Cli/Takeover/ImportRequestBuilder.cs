using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>Splits the old driver's cluster state into a series of import requests, called parts.</summary>
internal static class ImportRequestBuilder
{
    /// <summary>
    /// The highest id that can be imported. Ids are sent as 32 bits, and some ids must remain free for new workers and
    /// shards.
    /// </summary>
    public const ulong MaxId = uint.MaxValue - (2UL << 20);

    // The maximum number of items per part. Each worker, reranker or shard is one item. This is half of the driver's
    // limit, so that a part fits into a message even with the longest addresses.
    private const int MaxItemsPerPart = 5_000;

    /// <summary>Parses an id; null if the id is invalid or too large to import.</summary>
    public static ulong? ParseId(string text)
    {
        if (!ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id))
        {
            return null;
        }

        return id is >= 1 and <= MaxId ? id : null;
    }

    /// <summary>Creates the parts, in order. There is always at least one part.</summary>
    /// <param name="cluster">The cluster state, which must have passed <see cref="TakeoverChecks"/>.</param>
    /// <param name="replicationFactor">The operator's factor for all collections; null to go by their shards.</param>
    /// <param name="source">The name of the old driver, for use in messages.</param>
    public static ImmutableArray<ImportClusterRequest> Build(
        OldClusterState cluster, int? replicationFactor, string source)
    {
        var importId = Guid.NewGuid().ToString("N");
        var parts = SplitIntoParts(cluster, replicationFactor);
        for (var partIndex = 0; partIndex < parts.Count; partIndex++)
        {
            var part = parts[partIndex];
            part.ImportId = importId;
            part.Source = source;
            part.Part = partIndex;
            part.Parts = parts.Count;
        }

        return [.. parts];
    }

    /// <summary>Returns the size of all parts together.</summary>
    public static StateSize Measure(ImmutableArray<ImportClusterRequest> parts)
    {
        var collections = parts.SelectMany(part => part.Collections).ToList();
        return new StateSize
        {
            Workers = (uint)parts.Sum(part => part.Workers.Count),
            SearchOnlyWorkers = (uint)parts.Sum(part => part.Workers.Count(worker => worker.SearchOnly)),
            Collections = (uint)collections.Count,
            Shards = (uint)collections.Sum(collection => collection.Shards.Count),
            Replicas = (ulong)collections.Sum(each => (long)each.Shards.Count * each.ReplicationFactor),
            NameBytes = (ulong)collections.Sum(
                each => (long)each.Shards.Count * each.ReplicationFactor * Encoding.UTF8.GetByteCount(each.Name)),
            AddressBytes = (ulong)parts.SelectMany(part => part.Workers).Sum(worker => worker.RaftAddress.Length),
        };
    }

    private static List<ImportClusterRequest> SplitIntoParts(OldClusterState cluster, int? replicationFactor)
    {
        var parts = new List<ImportClusterRequest>();
        foreach (var worker in cluster.Workers.OrderBy(worker => ParseId(worker.WorkerId)))
        {
            var part = GetOrAddPartWithRoom(parts, itemCount: 1);
            part.Workers.Add(ToImportedWorker(worker));
        }

        foreach (var reranker in cluster.Rerankers)
        {
            var part = GetOrAddPartWithRoom(parts, itemCount: 1);
            part.Rerankers.Add(ToImportedReranker(reranker));
        }

        foreach (var collection in cluster.Collections)
        {
            var part = GetOrAddPartWithRoom(parts, collection.Shards.Count);
            part.Collections.Add(ToImportedCollection(cluster, collection, replicationFactor));
        }

        // Even an empty cluster is sent as one part. This call adds that part if there is none yet.
        _ = GetOrAddPartWithRoom(parts, itemCount: 0);
        return parts;
    }

    private static ImportClusterRequest GetOrAddPartWithRoom(List<ImportClusterRequest> parts, int itemCount)
    {
        var fitsLastPart = parts.Count > 0 && CountItems(parts[^1]) + itemCount <= MaxItemsPerPart;
        if (!fitsLastPart)
        {
            parts.Add(new ImportClusterRequest());
        }

        return parts[^1];
    }

    private static int CountItems(ImportClusterRequest part) =>
        part.Workers.Count + part.Rerankers.Count + part.Collections.Sum(collection => collection.Shards.Count);

    private static ImportedWorker ToImportedWorker(WorkerInfo worker) => new()
    {
        WorkerId = ParseId(worker.WorkerId)!.Value,
        GrpcAddress = worker.GrpcAddress,
        RaftAddress = worker.RaftAddress,
        SearchOnly = OldClusterState.IsSearchOnly(worker),
        Healthy = worker.Healthy,
    };

    private static ImportedReranker ToImportedReranker(RerankerInfo reranker) => new()
    {
        RerankerId = ParseId(reranker.RerankerId)!.Value,
        GrpcAddress = reranker.GrpcAddress,
    };

    private static ImportedCollection ToImportedCollection(
        OldClusterState cluster, GetCollectionStatusResponse collection, int? replicationFactor) => new()
        {
            Name = collection.Name,
            Dimension = collection.Dimension,
            Distance = ImportedDistance.Of(collection.Distance),
            ReplicationFactor = ReplicaCountCheck.GetFactor(collection, replicationFactor),
            Shards =
            {
                collection.Shards.OrderBy(shard => shard.KeyRangeStart).Select(each => ToImportedShard(cluster, each)),
            },
        };

    private static ImportedShard ToImportedShard(OldClusterState cluster, ShardStatus shard) => new()
    {
        ShardId = shard.ShardId,
        KeyRangeStart = shard.KeyRangeStart,
        KeyRangeEnd = shard.KeyRangeEnd,
        Epoch = cluster.GetEpochToImport(shard),
        Replicas = { shard.Replicas },
        LeaderId = shard.LeaderId,
    };
}
