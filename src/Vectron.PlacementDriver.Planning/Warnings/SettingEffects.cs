using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Histories;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>Says what a new value of a cluster setting blocks or starts at once.</summary>
internal static class SettingEffects
{
    /// <summary>Returns a clause about one change; null if it has no such effect.</summary>
    /// <param name="change">The change.</param>
    /// <param name="state">A state that has the new settings.</param>
    public static string? Find(SettingChange change, PlacementSnapshot state) => change.Name switch
    {
        "max_workers" => DescribeLimit(state.Workers.Count, change.To, "worker")
            ?? DescribeLimit(state.Rerankers.Count, change.To, "reranker"),
        "max_collections" => DescribeLimit(state.Collections.Count, change.To, "collection"),
        "max_shards" or "shards_per_collection" => DescribeShardLimit(state),
        "replication_factor" => DescribeWorkerShortage(state),
        "disk_high_water_milli_percent" => DescribeFullDisks(state),
        "down_after_ms" => DescribeReplacedWorkers(state),
        "history_kept" => DescribeLostEvents(state),
        "split_vectors" or "split_mebibytes" or "split_queries_per_second" when change.To > 0 =>
            DescribeReshapes(state, ReshapeKind.Split, "split"),
        "merge_vectors" when change.To > 0 => DescribeReshapes(state, ReshapeKind.Merge, "merge"),
        "trust_replicas" when change.To == 0 => DescribeUnmovableShards(state),
        _ => null,
    };

    private static string? DescribeLimit(int count, long limit, string noun) =>
        count >= limit ? $"the cluster has {Plural.Of(count, noun)}, so new ones are refused" : null;

    private static string? DescribeLostEvents(PlacementSnapshot state) =>
        MergedHistory.CountLost(state, state.Settings.HistoryKept) is > 0 and var count
            ? $"the history loses {Plural.Of(count, "older event")} for good"
            : null;

    private static string? DescribeShardLimit(PlacementSnapshot state)
    {
        var settings = state.Settings;
        return state.Shards.Count + settings.ShardsPerCollection > settings.MaxShards
            ? $"a new collection of {Plural.Of(settings.ShardsPerCollection, "shard")} is refused, because the cluster "
                + $"has {Plural.Of(state.Shards.Count, "shard")}, and may have {Plural.Of(settings.MaxShards, "shard")}"
            : null;
    }

    // A cluster without workers is still being set up.
    private static string? DescribeWorkerShortage(PlacementSnapshot state)
    {
        var count = GetStorageWorkers(state).Count(worker => worker.Pool is null);
        var place = state.PoolMembers.IsEmpty ? "the cluster" : "the default pool";
        return count > 0 && count < state.Settings.ReplicationFactor
            ? $"{place} has only {Plural.Of(count, "worker")} for replicas, so new collections lack some"
            : null;
    }

    private static string? DescribeFullDisks(PlacementSnapshot state)
    {
        var workers = GetStorageWorkers(state).ToArray();
        var full = workers
            .Where(worker => worker.Load.DiskMilliPercent >= state.Settings.DiskHighWaterMilliPercent)
            .ToLookup(worker => MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent));
        var isAll = full[true].Count() + full[false].Count() == workers.Length;
        if (full.Contains(false))
        {
            var effect = isAll ? "new collections are refused, and no repair can start" : "no new replicas go there";
            return $"the disk use of {Wording.FormatWorkers([.. full[false].Select(worker => worker.Id)])} is unknown, "
                + $"and counts as 50 %, which reaches this mark. So {effect}";
        }

        if (!full.Contains(true))
        {
            return null;
        }

        return isAll
            ? "every worker's disk is this full already, so new collections are refused, and no repair can start"
            : $"this mark is already reached by {Wording.FormatWorkers([.. full[true].Select(worker => worker.Id)])}, "
                + "where no new replicas go. Balancing moves replicas away from there";
    }

    private static string? DescribeReplacedWorkers(PlacementSnapshot state)
    {
        var ids = GetStorageWorkers(state)
            .Where(worker => worker is { Healthy: false, IsInMaintenance: false, Shards.Count: > 0 })
            .Where(worker => state.ClockUnixMs - worker.LastHeartbeatUnixMs >= state.Settings.EffectiveDownAfterMs)
            .Select(worker => worker.Id)
            .ToArray();
        return ids.Length == 0
            ? null
            : $"the replicas of {Wording.FormatWorkers(ids)} now count as dead, and their replacement cannot be undone";
    }

    private static string? DescribeReshapes(PlacementSnapshot state, ReshapeKind kind, string noun)
    {
        var count = ReshapePlanner.FindNeededReshapes(state, LoadMap.Of(state)).Count(start => start.Kind == kind);
        return count == 0
            ? null
            : $"this calls for {Plural.Of(count, noun)} at once, and each copies a shard's vectors";
    }

    private static string? DescribeUnmovableShards(PlacementSnapshot state)
    {
        var ids = new ReplicaAdvice(state).FindUnmovable(state.Shards.Keys).Select(shard => shard.Id).ToArray();
        return ids.Length == 0
            ? null
            : $"the replicas of {Wording.FormatShards(ids)} cannot be moved; see docs/appendices/vectron-workers.md";
    }

    private static IEnumerable<Worker> GetStorageWorkers(PlacementSnapshot state) =>
        state.Workers.Values.Where(worker => worker is { IsDown: false, IsSearchOnly: false, IsRetired: false });
}
