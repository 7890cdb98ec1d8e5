using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>The shards that a round of <c>scrub --follow</c> skips.</summary>
/// <param name="Collections">All shards of these collections.</param>
/// <param name="WorkerIds">All shards with a copy on one of these workers.</param>
internal sealed record ShardFilter(ImmutableHashSet<string> Collections, ImmutableHashSet<ulong> WorkerIds)
{
    /// <summary>Whether a shard may be scrubbed.</summary>
    public bool Allows(ShardCopies shard) =>
        !Collections.Contains(shard.Collection) && !shard.Copies.Any(copy => WorkerIds.Contains(copy.WorkerId));
}
