using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// Counts the replicas of one collection on each worker, as they will be when all moves are done. A worker's excess is
/// its count minus its share. Shares are rounded down, so the collection is spread evenly if every excess is 0 or 1.
/// Not thread-safe.
/// </summary>
internal sealed class CollectionSpread
{
    private const int TypicalReplicationFactor = 3;

    private readonly Func<FairShares> getShares;
    private readonly int shardCount;

    // These parallel lists are sorted by worker id. Lists are much faster to build than a tree, which matters because
    // every plan counts the replicas of all collections.
    private readonly List<ulong> workerIds = [];
    private readonly List<int> counts = [];

    /// <summary>Counts the replicas.</summary>
    /// <param name="getShares">Returns the workers' shares. Most checks of a small collection need none.</param>
    /// <param name="shards">The collection's shards that have been placed.</param>
    /// <param name="shardCount">The number of shards, including those that are about to be placed.</param>
    public CollectionSpread(Func<FairShares> getShares, IEnumerable<Shard> shards, int shardCount)
    {
        this.getShares = getShares;
        this.shardCount = shardCount;
        var holderIds = new List<ulong>(shardCount * TypicalReplicationFactor);
        foreach (var shard in shards)
        {
            holderIds.AddRange(GetReplicasAfterMove(shard).AsSpan());
        }

        holderIds.Sort();
        foreach (var id in holderIds)
        {
            var isSameAsPrevious = workerIds.Count > 0 && workerIds[^1] == id;
            if (isSameAsPrevious)
            {
                counts[^1]++;
            }
            else
            {
                workerIds.Add(id);
                counts.Add(1);
            }
        }
    }

    /// <summary>Whether some worker holds more than one replica.</summary>
    public bool HasSharedWorker => counts.Exists(count => count > 1);

    private FairShares Shares => field ??= getShares();

    /// <summary>
    /// Finds the holders whose excess is at least <paramref name="minExcess"/>. A holder is a worker that has replicas
    /// of the collection, or had some before a planned move.
    /// </summary>
    public IEnumerable<(ulong WorkerId, int Excess)> FindHoldersWithExcess(long minExcess)
    {
        for (var position = 0; position < counts.Count; position++)
        {
            // An excess is never above the count, and checking the count is much cheaper than computing the share.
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
    public int GetCount(ulong workerId)
    {
        var position = workerIds.BinarySearch(workerId);
        return position >= 0 ? counts[position] : 0;
    }

    /// <summary>A worker's share, rounded down.</summary>
    public int GetShare(ulong workerId) => Shares.GetShare(workerId, shardCount);

    /// <summary>How many replicas a worker holds beyond its share; negative if it holds fewer.</summary>
    public int GetExcess(ulong workerId) => GetCount(workerId) - GetShare(workerId);

    /// <summary>The lowest excess among the given workers; <see cref="int.MaxValue"/> if there are none.</summary>
    public int FindLowestExcess(Topology workers)
    {
        var lowest = int.MaxValue;
        foreach (var id in Shares.LargestFirst)
        {
            // A worker with a share of 3 has an excess of at least -3. Shares only get smaller from here, so once this
            // worker cannot go below the lowest excess so far, no later worker can.
            var lowestPossibleExcess = -GetShare(id);
            if (lowestPossibleExcess >= lowest)
            {
                break;
            }

            if (workers.Contains(id))
            {
                lowest = Math.Min(lowest, GetExcess(id));
            }
        }

        return lowest;
    }

    /// <summary>Counts a planned move. An id of 0 means that the move has no source or no target.</summary>
    public void AddMove(ulong sourceId, ulong targetId)
    {
        if (sourceId != 0)
        {
            AddToCount(sourceId, change: -1);
        }

        if (targetId != 0)
        {
            AddToCount(targetId, change: 1);
        }
    }

    private static ImmutableArray<ulong> GetReplicasAfterMove(Shard shard)
    {
        if (shard.Move is not { } move)
        {
            return shard.Replicas;
        }

        var remaining = shard.Replicas.Remove(move.SourceId);
        var isTargetYetToJoin = move.HasTarget && !remaining.Contains(move.TargetId);
        return isTargetYetToJoin ? remaining.Add(move.TargetId) : remaining;
    }

    private void AddToCount(ulong workerId, int change)
    {
        var position = workerIds.BinarySearch(workerId);
        if (position >= 0)
        {
            counts[position] += change;
            return;
        }

        var insertionPoint = ~position;
        workerIds.Insert(insertionPoint, workerId);
        counts.Insert(insertionPoint, change);
    }
}
