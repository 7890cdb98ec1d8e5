using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>Merges the replica loads that a worker reports.</summary>
internal static class ReplicaLoads
{
    // Each heartbeat brings the stored query rate a quarter of the way toward the reported rate. So a spike of a few
    // seconds does not cause replicas to be moved.
    private const int SmoothingDivisor = 4;

    /// <summary>
    /// Merges reported loads into the worker's stored loads. The running time depends only on the number of shards that
    /// the worker reports and hosts.
    /// </summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="reported">
    /// The reported loads, in any order. Shards that the worker does not host are ignored. If a shard is reported
    /// twice, the last report wins. An empty array leaves the stored loads unchanged.
    /// </param>
    /// <returns>The loads, sorted by shard id; the existing array if nothing changed.</returns>
    public static ImmutableArray<ShardLoad> Merge(Worker worker, ImmutableArray<ShardLoad> reported)
    {
        if (reported.IsEmpty)
        {
            return worker.ShardLoads;
        }

        var known = worker.ShardLoads.AsSpan();
        var merged = ImmutableArray.CreateBuilder<ShardLoad>(Math.Min(reported.Length, worker.Shards.Count));
        var knownIndex = 0;
        foreach (var report in SortByShard(reported))
        {
            if (!worker.Shards.Contains(report.ShardId))
            {
                continue;
            }

            if (merged.Count > 0 && merged[^1].ShardId == report.ShardId)
            {
                // The shard is reported twice, and the later report wins.
                merged.RemoveAt(merged.Count - 1);
            }

            // The known loads are sorted by shard id too, so the search continues where it last stopped.
            while (knownIndex < known.Length && known[knownIndex].ShardId < report.ShardId)
            {
                knownIndex++;
            }

            var load = report.Clamp();
            var isKnown = knownIndex < known.Length && known[knownIndex].ShardId == report.ShardId;
            if (isKnown)
            {
                load = Smooth(previous: known[knownIndex], current: load);
            }

            merged.Add(load);
        }

        var isUnchanged = merged.Count == known.Length && known.SequenceEqual(merged.ToArray());
        return isUnchanged ? worker.ShardLoads : merged.ToImmutable();
    }

    private static ShardLoad Smooth(ShardLoad previous, ShardLoad current)
    {
        var rateChange = current.MilliQueriesPerSecond - previous.MilliQueriesPerSecond;
        var smoothedRate = previous.MilliQueriesPerSecond + (rateChange / SmoothingDivisor);
        return current with { MilliQueriesPerSecond = smoothedRate };
    }

    private static IEnumerable<ShardLoad> SortByShard(ImmutableArray<ShardLoad> reported)
    {
        for (var i = 1; i < reported.Length; i++)
        {
            if (reported[i - 1].ShardId > reported[i].ShardId)
            {
                return reported.OrderBy(load => load.ShardId);
            }
        }

        return reported;
    }
}
