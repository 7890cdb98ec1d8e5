using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The shards that a round of <c>scrub --follow</c> skips.</summary>
/// <param name="SkippedCollections">All shards of these collections.</param>
/// <param name="SkippedWorkerIds">All shards with a copy on one of these workers.</param>
internal sealed record ShardFilter(
    ImmutableHashSet<string> SkippedCollections, ImmutableHashSet<ulong> SkippedWorkerIds)
{
    /// <summary>Whether a shard may be scrubbed.</summary>
    public bool Allows(ShardCopies shard) => !SkippedCollections.Contains(shard.Collection) && !HasSkippedWorker(shard);

    private bool HasSkippedWorker(ShardCopies shard) =>
        shard.Copies.Any(copy => SkippedWorkerIds.Contains(copy.WorkerId));
}
