namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>A record about one of a worker's replicas. Lists of such records are sorted by shard id.</summary>
internal interface IShardKeyed
{
    /// <summary>The replica's shard.</summary>
    ulong ShardId { get; }

    /// <summary>
    /// Finds the element for a shard. Uses binary search, because one heartbeat may look up thousands of replicas.
    /// </summary>
    static T? Find<T>(ReadOnlySpan<T> sortedItems, ulong shardId)
        where T : struct, IShardKeyed
    {
        var (low, high) = (0, sortedItems.Length - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var id = sortedItems[middle].ShardId;
            if (id == shardId)
            {
                return sortedItems[middle];
            }

            (low, high) = id < shardId ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }
}
