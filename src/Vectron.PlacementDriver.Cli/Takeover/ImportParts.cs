using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>Splits another driver's cluster state into a series of import requests.</summary>
internal static class ImportParts
{
    /// <summary>The highest id that can be imported.</summary>
    public const ulong HighestId = uint.MaxValue - (2UL << 20);

    // The maximum number of workers, rerankers and shards per part. It is half of the driver's limit, so that a part
    // fits into a message even with the longest addresses.
    private const int MaxItems = 5_000;

    /// <summary>Parses an id; null if the id is invalid or too large to import.</summary>
    public static ulong? IdOf(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id is >= 1 and <= HighestId ? id : null;

    /// <summary>Creates the parts, in order. There is always at least one part.</summary>
    /// <param name="cluster">The cluster, which must have no obstacles.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    /// <param name="source">The name of the other driver, for messages.</param>
    public static ImmutableArray<ImportClusterRequest> Of(FormerCluster cluster, int replicationFactor, string source)
    {
        var id = Guid.NewGuid().ToString("N");
        var parts = new List<ImportClusterRequest>();
        foreach (var worker in cluster.Workers.OrderBy(worker => IdOf(worker.WorkerId)))
        {
            PartFor(1).Workers.Add(new ImportedWorker
            {
                WorkerId = IdOf(worker.WorkerId)!.Value,
                GrpcAddress = worker.GrpcAddress,
                RaftAddress = worker.RaftAddress,
                SearchOnly = FormerCluster.IsSearchOnly(worker),
                Healthy = worker.Healthy,
            });
        }

        foreach (var reranker in cluster.Rerankers)
        {
            PartFor(1).Rerankers.Add(new ImportedReranker { RerankerId = IdOf(reranker.RerankerId)!.Value, GrpcAddress = reranker.GrpcAddress });
        }

        foreach (var collection in cluster.Collections)
        {
            PartFor(collection.Shards.Count).Collections.Add(ToImported(collection, replicationFactor));
        }

        _ = PartFor(0);
        for (var part = 0; part < parts.Count; part++)
        {
            (parts[part].ImportId, parts[part].Source, parts[part].Part, parts[part].Parts) = (id, source, part, parts.Count);
        }

        return [.. parts];

        ImportClusterRequest PartFor(int items)
        {
            if (parts.Count == 0 || Count(parts[^1]) + items > MaxItems)
            {
                parts.Add(new ImportClusterRequest());
            }

            return parts[^1];
        }
    }

    private static int Count(ImportClusterRequest part) =>
        part.Workers.Count + part.Rerankers.Count + part.Collections.Sum(collection => collection.Shards.Count);

    private static ImportedCollection ToImported(GetCollectionStatusResponse collection, int replicationFactor) => new()
    {
        Name = collection.Name,
        Dimension = collection.Dimension,
        Distance = collection.Distance,
        ReplicationFactor = replicationFactor,
        Shards =
        {
            collection.Shards.OrderBy(shard => shard.KeyRangeStart).Select(shard => new ImportedShard
            {
                ShardId = shard.ShardId,
                KeyRangeStart = shard.KeyRangeStart,
                KeyRangeEnd = shard.KeyRangeEnd,
                Epoch = shard.ShardEpoch,
                Replicas = { shard.Replicas },
                LeaderId = shard.LeaderId,
            }),
        },
    };
}
