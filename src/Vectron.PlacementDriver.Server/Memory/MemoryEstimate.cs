using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;

namespace Vectron.PlacementDriver.Server.Memory;

/// <summary>
/// Estimates the heap that a node needs for a state: for the state itself once its shards are busy, and for the copies
/// that stay alive while all workers restart or a snapshot is written.
/// </summary>
/// <remarks>
/// The collector's own figures would not do. They include garbage, show a deletion only after a full collection, and
/// know nothing of what the workers will report about new shards. The design notes say how the sizes were measured.
/// </remarks>
internal static class MemoryEstimate
{
    private const long BaseBytes = 20 << 20;

    // This includes the worker's connection.
    private const long BytesPerWorker = 48 << 10;
    private const long BytesPerCollection = 2_000;
    private const long BytesPerShard = 2_600;
    private const long BytesPerReplica = 1_100;
    private const long BytesPerSmallRecord = 600;

    // A burst of creations asks about the same collections many times.
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<string, Collection>, StrongBox<long>>
        ReplicaCounts = [];

    /// <summary>The bytes that a node needs for a state.</summary>
    public static long Of(PlacementSnapshot state)
    {
        var replicaCount = ReplicaCounts.GetValue(state.Collections, CountReplicas).Value;
        return BaseBytes
            + (BytesPerWorker * state.Workers.Count)
            + (BytesPerCollection * state.Collections.Count)
            + (BytesPerShard * state.Shards.Count)
            + (BytesPerReplica * replicaCount)
            + (BytesPerSmallRecord * (state.Idempotency.ByKey.Count + state.Rerankers.Count));
    }

    /// <summary>The bytes that a new collection or a higher factor adds; 0 for any other command.</summary>
    public static long OfGrowth(Command command, PlacementSnapshot state) => command switch
    {
        CreateCollection creation when state.FindCollection(creation.Name) is null => OfCollection(
            creation.Options is { Shards: > 0 } options ? options.Shards : state.Settings.ShardsPerCollection,
            creation.CountReplicas(state)),
        SetCollectionPlacement rules when state.FindCollection(rules.Name) is { } collection => BytesPerReplica
            * collection.Routes.ShardIds.Length * Math.Max(0, rules.ReplicationFactor - collection.ReplicationFactor),
        _ => 0,
    };

    /// <summary>The bytes that a new collection with the cluster's settings adds.</summary>
    public static long OfDefaultCollection(PlacementSnapshot state)
    {
        var settings = state.Settings;
        return OfCollection(settings.ShardsPerCollection, settings.ShardsPerCollection * settings.ReplicationFactor);
    }

    // Replicas count as soon as a factor asks for them, and no longer once their collection is deleted.
    private static StrongBox<long> CountReplicas(ImmutableSortedDictionary<string, Collection> collections) =>
        new(collections.Values.Sum(each => (long)each.Routes.ShardIds.Length * each.ReplicationFactor));

    private static long OfCollection(int shardCount, long replicaCount) =>
        BytesPerCollection + (BytesPerShard * shardCount) + (BytesPerReplica * replicaCount);
}
