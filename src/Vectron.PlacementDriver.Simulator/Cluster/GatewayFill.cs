using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>Writes vectors into every shard of a collection, retrying until all writes succeed.</summary>
/// <param name="timeline">The clock.</param>
/// <param name="routes">The gateway's caches. This class only fetches, so it always gets current routes.</param>
/// <param name="random">Chooses the keys.</param>
/// <param name="collection">The collection.</param>
/// <param name="vectorsPerShard">The number of vectors for each shard.</param>
/// <param name="tryWriteVector">Writes a key to a shard, and returns whether the write succeeded.</param>
/// <param name="onCompleted">Called when all vectors are written.</param>
internal sealed class GatewayFill(
    Timeline timeline,
    CachedRoutes routes,
    Random random,
    string collection,
    int vectorsPerShard,
    Func<ShardStatus, ulong, bool> tryWriteVector,
    Action onCompleted)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly HashSet<uint> filledShardIds = [];

    /// <summary>Starts, or starts again with the shards that are not filled yet.</summary>
    public void Start() => routes.Fetch(collection, FillRemainingShards);

    private void FillRemainingShards(GetCollectionStatusResponse? status)
    {
        if (status is null)
        {
            timeline.Schedule(RetryDelay, Start);
            return;
        }

        var remainingShards = status.Shards.Where(shard => !filledShardIds.Contains(shard.ShardId));
        foreach (var shard in remainingShards)
        {
            if (TryFillShard(shard))
            {
                filledShardIds.Add(shard.ShardId);
            }
        }

        if (filledShardIds.Count == status.Shards.Count)
        {
            onCompleted();
        }
        else
        {
            timeline.Schedule(RetryDelay, Start);
        }
    }

    private bool TryFillShard(ShardStatus shard)
    {
        var keys = Enumerable.Range(0, vectorsPerShard).Select(_ => PickRandomKeyInLowerHalf(shard)).ToArray();
        foreach (var key in keys)
        {
            if (!tryWriteVector(shard, key))
            {
                return false;
            }
        }

        return true;
    }

    // A double cannot hold every 64-bit width. In the lower half, its rounding cannot push a key out of the shard.
    private ulong PickRandomKeyInLowerHalf(ShardStatus shard)
    {
        var rangeWidth = shard.KeyRangeEnd - shard.KeyRangeStart;
        var offset = (ulong)(random.NextDouble() * rangeWidth / 2);
        return shard.KeyRangeStart + offset;
    }
}
