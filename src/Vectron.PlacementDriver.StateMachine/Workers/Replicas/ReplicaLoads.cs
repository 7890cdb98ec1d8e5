using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>Tracks the replica loads that a worker reports.</summary>
internal static class ReplicaLoads
{
    // Each heartbeat brings the stored query rate a quarter of the way toward the reported rate. So a spike of a few
    // seconds does not cause replicas to be moved.
    private const int SmoothingDivisor = 4;

    /// <summary>
    /// Replaces the worker's stored loads with the reported ones, and smooths their query rates. A shard that is not
    /// reported loses its stored load. The running time depends only on how many shards the worker reports and hosts.
    /// </summary>
    /// <param name="worker">The worker before the heartbeat.</param>
    /// <param name="reported">
    /// The reported loads, in any order. Shards that the worker does not host are ignored. If a shard is reported
    /// twice, the last report wins. An empty array leaves the stored loads unchanged.
    /// </param>
    /// <returns>The loads, sorted by shard id; the existing array if nothing changed.</returns>
    public static ImmutableArray<ShardLoad> Update(Worker worker, ImmutableArray<ShardLoad> reported)
    {
        if (reported.IsEmpty)
        {
            return worker.ShardLoads;
        }

        var reports = IsSortedByShard(reported) ? reported : [.. reported.OrderBy(load => load.ShardId)];
        var stored = worker.ShardLoads.AsSpan();
        var storedPosition = 0;
        var updated = ImmutableArray.CreateBuilder<ShardLoad>(Math.Min(reports.Length, worker.Shards.Count));
        for (var i = 0; i < reports.Length; i++)
        {
            var shardId = reports[i].ShardId;
            var isLastReportOfShard = i == reports.Length - 1 || reports[i + 1].ShardId != shardId;
            if (isLastReportOfShard && worker.Hosts(shardId))
            {
                var load = reports[i].Clamp();
                var storedLoad = SeekStoredLoad(stored, shardId, ref storedPosition);
                updated.Add(storedLoad is { } previous ? Smooth(previous, load) : load);
            }
        }

        var loads = updated.DrainToImmutable();
        return stored.SequenceEqual(loads.AsSpan()) ? worker.ShardLoads : loads;
    }

    private static bool IsSortedByShard(ImmutableArray<ShardLoad> loads)
    {
        for (var i = 1; i < loads.Length; i++)
        {
            if (loads[i - 1].ShardId > loads[i].ShardId)
            {
                return false;
            }
        }

        return true;
    }

    // Advances the position past all lower shard ids, and returns the shard's stored load; null for none. The stored
    // loads are sorted by shard id too, so each search continues where the last one stopped.
    private static ShardLoad? SeekStoredLoad(ReadOnlySpan<ShardLoad> stored, ulong shardId, ref int position)
    {
        while (position < stored.Length && stored[position].ShardId < shardId)
        {
            position++;
        }

        var isStored = position < stored.Length && stored[position].ShardId == shardId;
        return isStored ? stored[position] : null;
    }

    private static ShardLoad Smooth(ShardLoad previous, ShardLoad current)
    {
        var rateChange = current.MilliQueriesPerSecond - previous.MilliQueriesPerSecond;
        var smoothedRate = previous.MilliQueriesPerSecond + (rateChange / SmoothingDivisor);
        return current with { MilliQueriesPerSecond = smoothedRate };
    }
}
