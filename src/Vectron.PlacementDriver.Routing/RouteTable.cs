using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Routing;

/// <summary>An immutable map from key ranges to the shards of one collection.</summary>
public sealed class RouteTable
{
    private readonly ulong[] rangeStarts;
    private readonly ulong[] shardIds;

    private RouteTable(ulong[] rangeStarts, ulong[] shardIds)
    {
        this.rangeStarts = rangeStarts;
        this.shardIds = shardIds;
        LowestShardId = shardIds.Min();
    }

    /// <summary>The lowest shard id. Requests without a vector id go to this shard.</summary>
    public ulong LowestShardId { get; }

    /// <summary>Shard ids in ascending order of their key ranges.</summary>
    public ImmutableArray<ulong> ShardIds => ImmutableCollectionsMarshal.AsImmutableArray(shardIds);

    /// <summary>Builds the table of a collection.</summary>
    /// <param name="routes">Each shard's id and range, in any order; together they cover the key space exactly.</param>
    /// <exception cref="ArgumentException">The ranges have a gap or an overlap, or the list is empty.</exception>
    public static RouteTable Create(IEnumerable<(ulong ShardId, KeyRange Range)> routes)
    {
        var sorted = routes.OrderBy(route => route.Range.Start).ToArray();
        ulong expectedStart = 0;
        var hasReachedLastKey = false;
        foreach (var (shardId, range) in sorted)
        {
            var continuesCoverage = !hasReachedLastKey && range.Start == expectedStart;
            var isReversed = range.End < range.Start;
            if (!continuesCoverage || isReversed)
            {
                // Released versions store the text of this message, so it must not change.
                throw new ArgumentException(
                    $"shard {shardId} covers {range.Start} to {range.End} where {expectedStart} must start",
                    nameof(routes));
            }

            hasReachedLastKey = range.End == ulong.MaxValue;
            expectedStart = unchecked(range.End + 1);
        }

        if (!hasReachedLastKey)
        {
            throw new ArgumentException($"the ranges end before the key space does, at {expectedStart}", nameof(routes));
        }

        return new RouteTable(
            rangeStarts: Array.ConvertAll(sorted, route => route.Range.Start),
            shardIds: Array.ConvertAll(sorted, route => route.ShardId));
    }

    /// <summary>The shard that owns a hash. Never fails: the table covers every key.</summary>
    public ulong Find(ulong hash) => shardIds[PositionOf(hash)];

    /// <summary>The index in <see cref="ShardIds"/> of the shard that owns a hash. Never fails.</summary>
    public int PositionOf(ulong hash)
    {
        var position = Array.BinarySearch(rangeStarts, hash);
        if (position >= 0)
        {
            return position;
        }

        // Without an exact match, BinarySearch returns the complement of the position of the next higher start.
        var nextRangePosition = ~position;
        return nextRangePosition - 1;
    }
}
