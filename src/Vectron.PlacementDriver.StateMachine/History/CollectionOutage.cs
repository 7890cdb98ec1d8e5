using System.Collections.Immutable;
using System.Text;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>A time in which some shard of a collection has no majority.</summary>
/// <param name="Name">The collection.</param>
/// <param name="SinceUnixMs">When the outage began, by the cluster clock. Below level 14, when it was recorded.</param>
/// <param name="ReadsFail">Whether some shard has no live replica, and so no route.</param>
/// <param name="WorkerIds">
/// The workers that those shards have lacked during the outage, in ascending order; at most <see cref="MaxWorkers"/>.
/// </param>
public sealed record CollectionOutage(string Name, long SinceUnixMs, bool ReadsFail, ImmutableArray<ulong> WorkerIds)
{
    /// <summary>The most workers that are kept for one collection. A list of this length may be incomplete.</summary>
    public const int MaxWorkers = 32;

    /// <summary>The most shards that are kept for one collection. A list of this length may be incomplete.</summary>
    public const int MaxShards = 32;

    // The record, its two objects, and its place in a list or a tree.
    private const long FixedBytes = 150;

    /// <summary>The shards that have been without a majority, ascending; null if they were not recorded.</summary>
    [SinceLevel(Level14.DetailedHistory)]
    public ImmutableArray<ulong>? ShardIds { get; init; }

    /// <summary>Whether the outage may have concerned one of the collection's shards.</summary>
    public bool MayConcern(ulong shardId) => ShardIds is not { Length: < MaxShards } ids || ids.Contains(shardId);

    /// <summary>Estimates the size in bytes, on the heap or in an answer.</summary>
    public long EstimateBytes() =>
        FixedBytes
        + Math.Max(sizeof(char) * Name.Length, Encoding.UTF8.GetByteCount(Name))
        + (sizeof(ulong) * (WorkerIds.Length + (ShardIds?.Length ?? 0)));
}
