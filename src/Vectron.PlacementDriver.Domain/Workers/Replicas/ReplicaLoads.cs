using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>Merges the replica loads that a worker reports.</summary>
internal static class ReplicaLoads
{
    // Each heartbeat moves a rate a quarter of the way to the reported value, so peaks of a few seconds trigger no moves.
    private const int Smoothing = 4;

    /// <summary>Merges a report. The cost depends on what the worker reports and hosts.</summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="reported">
    /// In any order. Reports on shards that the worker does not host are ignored. If a shard is reported twice, the
    /// last report counts. Empty when the worker reports no loads, which changes nothing.
    /// </param>
    /// <returns>Ascending by shard; the same instance when nothing changed.</returns>
    public static ImmutableArray<ShardLoad> Merge(Worker worker, ImmutableArray<ShardLoad> reported)
    {
        if (reported.IsEmpty)
        {
            return worker.ShardLoads;
        }

        var known = worker.ShardLoads.AsSpan();
        var merged = ImmutableArray.CreateBuilder<ShardLoad>(Math.Min(reported.Length, worker.Shards.Count));
        var next = 0;
        foreach (var report in SortByShard(reported))
        {
            if (!worker.Shards.Contains(report.ShardId))
            {
                continue;
            }

            if (merged.Count > 0 && merged[^1].ShardId == report.ShardId)
            {
                merged.RemoveAt(merged.Count - 1);
            }

            while (next < known.Length && known[next].ShardId < report.ShardId)
            {
                next++;
            }

            var isKnown = next < known.Length && known[next].ShardId == report.ShardId;
            merged.Add(isKnown ? Smooth(known[next], report.Clamped()) : report.Clamped());
        }

        return merged.Count == known.Length && known.SequenceEqual(merged.ToArray()) ? worker.ShardLoads : merged.ToImmutable();
    }

    private static ShardLoad Smooth(ShardLoad before, ShardLoad now) => now with
    {
        MilliQueriesPerSecond = before.MilliQueriesPerSecond + ((now.MilliQueriesPerSecond - before.MilliQueriesPerSecond) / Smoothing),
    };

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
