using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// Counts the replicas of one collection on each worker, as they will be when all moves are done. A worker's excess is
/// its count minus its share. Shares are rounded down, so the collection is spread evenly if every excess is 0 or 1.
/// Not thread-safe.
/// </summary>
internal sealed class CollectionSpread
{
    private readonly FairShares shares;
    private readonly int shardCount;

    // These parallel lists are sorted by worker id. Lists are much faster to build than a tree, which matters because
    // every plan counts the replicas of all collections.
    private readonly List<ulong> workerIds = [];
    private readonly List<int> counts = [];

    /// <summary>Counts the replicas.</summary>
    /// <param name="shares">The workers' shares.</param>
    /// <param name="shards">The collection's shards that have been placed.</param>
    /// <param name="shardCount">The number of shards, including those that are about to be placed.</param>
    public CollectionSpread(FairShares shares, IEnumerable<Shard> shards, int shardCount)
    {
        (this.shares, this.shardCount) = (shares, shardCount);
        var replicas = new List<ulong>(shardCount * 3);
        foreach (var shard in shards)
        {
            // Count a move as done. Its target may be a replica already, so remove the target before adding it.
            var holderIds = shard.Move is { } move
                ? shard.Replicas.Remove(move.SourceId).Remove(move.TargetId).Add(move.TargetId)
                : shard.Replicas;
            replicas.AddRange(holderIds.AsSpan());
        }

        replicas.Sort();
        foreach (var id in replicas)
        {
            // The ids arrive in order, so no search is needed: a worker is either the last entry or must be appended.
            // As in List.BinarySearch, the position ~n means "insert at index n".
            var isListed = workerIds is [.., var last] && last == id;
            Add(isListed ? workerIds.Count - 1 : ~workerIds.Count, id, count: 1);
        }
    }

    /// <summary>
    /// Finds the holders whose excess is at least <paramref name="minExcess"/>. A holder is a worker that has replicas
    /// of the collection, or had some before a planned move.
    /// </summary>
    public IEnumerable<(ulong WorkerId, int Excess)> FindHoldersWithExcess(long minExcess)
    {
        for (var position = 0; position < counts.Count; position++)
        {
            // The count is checked first, because that is much cheaper than computing the share.
            if (counts[position] < minExcess)
            {
                continue;
            }

            var excess = counts[position] - GetShare(workerIds[position]);
            if (excess >= minExcess)
            {
                yield return (workerIds[position], excess);
            }
        }
    }

    /// <summary>The number of replicas on a worker.</summary>
    public int GetCount(ulong workerId) => workerIds.BinarySearch(workerId) is >= 0 and var position ? counts[position] : 0;

    /// <summary>A worker's share, rounded down.</summary>
    public int GetShare(ulong workerId) => shares.GetShare(workerId, shardCount);

    /// <summary>How many replicas a worker holds beyond its share; negative if it holds fewer.</summary>
    public int GetExcess(ulong workerId) => GetCount(workerId) - GetShare(workerId);

    /// <summary>The lowest excess among the given workers; <see cref="int.MaxValue"/> if there are none.</summary>
    public int FindLowestExcess(Topology workers)
    {
        var lowest = int.MaxValue;
        foreach (var id in shares.LargestFirst)
        {
            // A worker's excess is at least minus its share. The remaining workers have no larger shares, so they
            // cannot have a lower excess.
            if (-GetShare(id) >= lowest)
            {
                break;
            }

            lowest = workers.Contains(id) ? Math.Min(lowest, GetExcess(id)) : lowest;
        }

        return lowest;
    }

    /// <summary>Counts a planned move. An id of 0 means that the move has no source or no target.</summary>
    public void AddMove(ulong sourceId, ulong targetId)
    {
        Add(workerIds.BinarySearch(sourceId), sourceId, -1);
        Add(workerIds.BinarySearch(targetId), targetId, 1);
    }

    // Adds to a worker's count. As in List.BinarySearch, a negative position means that the worker is not listed yet
    // and belongs at index ~position. Worker id 0, the missing source or target of a move, is ignored.
    private void Add(int position, ulong workerId, int count)
    {
        if (position >= 0)
        {
            counts[position] += count;
        }
        else if (workerId != 0)
        {
            workerIds.Insert(~position, workerId);
            counts.Insert(~position, count);
        }
    }
}
