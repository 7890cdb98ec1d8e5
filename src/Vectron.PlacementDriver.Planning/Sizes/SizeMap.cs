using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Planning.Sizes;

/// <summary>The sizes of all shards and collections of a state, and their total. Immutable.</summary>
public sealed class SizeMap
{
    // Both are sorted by shard id, and have only the shards whose size is known.
    private readonly List<ulong> shardIds = [];
    private readonly List<DataSize> shardSizes = [];

    private SizeMap()
    {
    }

    /// <summary>The sum over the serving shards whose size is known; null if there are none.</summary>
    public DataSize? Total { get; private set; }

    /// <summary>The number of serving shards that <see cref="Total"/> lacks.</summary>
    public int UnreportedShardCount { get; private set; }

    /// <summary>The collections whose size is known, in order of their names.</summary>
    public ImmutableArray<(string Name, DataSize Size)> Collections { get; private set; } = [];

    /// <summary>The shards whose size is known, in order of their ids.</summary>
    public IEnumerable<(ulong Id, DataSize Size)> Shards => shardIds.Zip(shardSizes);

    /// <summary>Reads every replica's report once, and no shard if there are no reports.</summary>
    public static SizeMap Of(PlacementSnapshot snapshot)
    {
        var map = new SizeMap();
        if (DataSize.IsAnyReported(snapshot))
        {
            map.AddShards(snapshot);
        }

        map.AddCollections(snapshot.Collections.Values);
        return map;
    }

    /// <summary>The size of a shard; null if it is unknown.</summary>
    public DataSize? FindShard(ulong shardId) =>
        shardIds.BinarySearch(shardId) is >= 0 and var position ? shardSizes[position] : null;

    private void AddShards(PlacementSnapshot snapshot)
    {
        foreach (var shard in snapshot.Shards.Values)
        {
            if (DataSize.Of(snapshot, shard) is { } size)
            {
                shardIds.Add(shard.Id);
                shardSizes.Add(size);
            }
        }
    }

    // Only the shards in the routes count, because both sides of a split hold the same vectors.
    private void AddCollections(IEnumerable<Collection> collections)
    {
        var known = ImmutableArray.CreateBuilder<(string, DataSize)>();
        Func<ulong, DataSize?> findShard = FindShard;
        foreach (var collection in collections)
        {
            if (DataSize.Of(collection, findShard) is { } size)
            {
                known.Add((collection.Name, size));
                AddToTotal(size);
                continue;
            }

            foreach (var shardId in collection.Routes.ShardIds)
            {
                AddToTotal(FindShard(shardId));
            }
        }

        Collections = known.DrainToImmutable();
    }

    private void AddToTotal(DataSize? size)
    {
        if (size is { } known)
        {
            Total = known.Plus(Total ?? default);
        }
        else
        {
            UnreportedShardCount++;
        }
    }
}
