using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.Worker.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>One search of one copy.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Copy">The copy.</param>
/// <param name="Query">The query vector.</param>
/// <param name="K">The number of results.</param>
public sealed record CopySearch(ShardCopies Shard, CopyDescription Copy, IEnumerable<float> Query, int K)
{
    /// <summary>The maximum number of ids that a worker returns for one segment of its index.</summary>
    internal const int MaxResults = 100;

    /// <summary>Creates the request. It is linearizable unless the worker is search-only.</summary>
    internal SearchRequest ToRequest() => new()
    {
        ShardId = Shard.ShardId,
        ShardEpoch = Shard.Epoch,
        Vector = { Query },
        K = K,
        Linearizable = !Copy.SearchOnly,
    };

    /// <summary>Says that the connection broke during this search, and what to do.</summary>
    internal string DescribeBreak() =>
        $"the connection to worker {Copy.WorkerId} ({Copy.GrpcAddress}) broke during a search of shard {Shard.ShardId} "
        + $"in '{Shard.Collection}'. The search may have crashed the worker, as can happen after a delete. "
        + "Read the worker's log, start it if it is down, and see docs/appendices/vectron-workers.md";
}
