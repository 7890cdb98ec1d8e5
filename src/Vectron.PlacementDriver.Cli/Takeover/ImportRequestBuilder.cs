using System.Collections.Immutable;
using System.Globalization;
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
    public static ulong? ParseId(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id is >= 1 and <= MaxId ? id : null;

    /// <summary>Creates the parts, in order. There is always at least one part.</summary>
    /// <param name="cluster">The cluster state, which must have passed <see cref="TakeoverChecks"/>.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    /// <param name="source">The name of the old driver, for use in messages.</param>
    public static ImmutableArray<ImportClusterRequest> Build(OldClusterState cluster, int replicationFactor, string source)
    {
        var importId = Guid.NewGuid().ToString("N");
        var parts = new List<ImportClusterRequest>();
        foreach (var worker in cluster.Workers.OrderBy(worker => ParseId(worker.WorkerId)))
        {
            GetPartWithRoomFor(1).Workers.Add(new ImportedWorker
            {
                WorkerId = ParseId(worker.WorkerId)!.Value,
                GrpcAddress = worker.GrpcAddress,
                RaftAddress = worker.RaftAddress,
                SearchOnly = OldClusterState.IsSearchOnly(worker),
                Healthy = worker.Healthy,
            });
        }

        foreach (var reranker in cluster.Rerankers)
        {
            GetPartWithRoomFor(1).Rerankers.Add(new ImportedReranker { RerankerId = ParseId(reranker.RerankerId)!.Value, GrpcAddress = reranker.GrpcAddress });
        }

        foreach (var collection in cluster.Collections)
        {
            GetPartWithRoomFor(collection.Shards.Count).Collections.Add(ToImported(collection, replicationFactor));
        }

        // Even an empty cluster is sent as one part.
        _ = GetPartWithRoomFor(itemCount: 0);
        for (var partIndex = 0; partIndex < parts.Count; partIndex++)
        {
            var part = parts[partIndex];
            part.ImportId = importId;
            part.Source = source;
            part.Part = partIndex;
            part.Parts = parts.Count;
        }

        return [.. parts];

        ImportClusterRequest GetPartWithRoomFor(int itemCount)
        {
            if (parts.Count == 0 || CountItems(parts[^1]) + itemCount > MaxItemsPerPart)
            {
                parts.Add(new ImportClusterRequest());
            }

            return parts[^1];
        }
    }

    private static int CountItems(ImportClusterRequest part) =>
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
