namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>A record about one of a worker's replicas. Lists of such records are sorted by shard id.</summary>
internal interface IShardKeyed
{
    /// <summary>The replica's shard.</summary>
    ulong ShardId { get; }

    /// <summary>
    /// Finds the element for a shard. Uses binary search, because one heartbeat may look up thousands of replicas.
    /// </summary>
    /// <param name="sortedItems">The list.</param>
    /// <param name="shardId">The shard.</param>
    /// <param name="likelyPosition">The position to try first.</param>
    static T? Find<T>(ReadOnlySpan<T> sortedItems, ulong shardId, int likelyPosition = 0)
        where T : struct, IShardKeyed
    {
        if (likelyPosition >= sortedItems.Length)
        {
            return sortedItems.IsEmpty ? null : Search(sortedItems, shardId);
        }

        var likely = sortedItems[likelyPosition];
        return likely.ShardId == shardId ? likely : Search(sortedItems, shardId);
    }

    private static T? Search<T>(ReadOnlySpan<T> sortedItems, ulong shardId)
        where T : struct, IShardKeyed
    {
        var low = 0;
        var high = sortedItems.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var id = sortedItems[middle].ShardId;
            if (id == shardId)
            {
                return sortedItems[middle];
            }

            if (id < shardId)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }

        return null;
    }
}
