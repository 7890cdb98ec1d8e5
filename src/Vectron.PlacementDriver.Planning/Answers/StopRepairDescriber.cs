using System.Collections.Immutable;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes whether the driver could replace the replicas of stopped workers that never return.</summary>
internal static class StopRepairDescriber
{
    private const int FullDiskMilliPercent = 100_000;

    /// <inheritdoc cref="StopForecastDescriber.Describe" path="/param"/>
    public static IEnumerable<string> Describe(
        PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> eligibleOthers)
    {
        var affectedShardCount = forecast.ShardCount;
        if (affectedShardCount == 0)
        {
            yield break;
        }

        // The driver does not even try to repair these shards. They keep their replicas on the stopped workers.
        // A starting shard only seems to be one of them, because its replicas have not reported yet.
        var neverRepairedIds = forecast.ShardsKeepingReplicas.Except(forecast.StartingShards).ToImmutableArray();
        if (!neverRepairedIds.IsEmpty)
        {
            var shards = Wording.FormatShards(neverRepairedIds);
            yield return Wording.ToSentence(
                $"{shards} would never be repaired, because new replicas might be empty; "
                + "run 'vectron-pd doctor' for details");
        }

        // It tries to repair all other shards, which takes enough targets and enough disk space.
        if (WouldReplaceAnyReplica(forecast))
        {
            var targets = DescribeTargets(forecast, eligibleOthers.Length);
            yield return $"If the stopped workers did not return, {targets}.";
            if (DescribeDiskSpace(snapshot, forecast, eligibleOthers) is { } diskSpace)
            {
                yield return diskSpace;
            }
        }
    }

    public static bool WouldReplaceAnyReplica(StopForecast forecast)
    {
        var affectedShardCount = forecast.ShardCount;
        return forecast.ShardsKeepingReplicas.Length != affectedShardCount;
    }

    private static string DescribeTargets(StopForecast forecast, int eligibleCount)
    {
        var others = InvariantText.Of($"the other eligible workers ({eligibleCount})");
        var shardsWithTooFewTargets = forecast.UnrepairableShards;
        if (!shardsWithTooFewTargets.IsEmpty)
        {
            return $"{Wording.FormatShards(shardsWithTooFewTargets)} could not be repaired: "
                + $"too few of {others} are allowed to hold these shards";
        }

        var scope = forecast.ShardsKeepingReplicas.IsEmpty ? "" : " of the remaining shards";
        return $"{others} could take over every lost replica{scope}";
    }

    private static string? DescribeDiskSpace(
        PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> eligibleOthers)
    {
        var stoppingWorkers = forecast.WorkerIds.Select(id => snapshot.Workers[id]).ToArray();
        var isUsageKnown = stoppingWorkers.All(HasKnownDiskUsage) && eligibleOthers.All(HasKnownDiskUsage);
        if (!isUsageKnown || eligibleOthers.IsEmpty)
        {
            return null;
        }

        var neededBytes = stoppingWorkers.Sum(GetUsedBytes);
        var highWaterMilliPercent = snapshot.Settings.DiskHighWaterMilliPercent;
        var freeBytes = eligibleOthers.Sum(worker => GetFreeBytes(worker, highWaterMilliPercent));
        var warning = freeBytes >= neededBytes ? "" : ", which is too little";
        return $"The selected workers use about {Wording.FormatBytes(neededBytes)} of disk; "
            + $"the others have {Wording.FormatBytes(freeBytes)} left below their high-water mark{warning}.";
    }

    private static bool HasKnownDiskUsage(Worker worker) =>
        worker.Resources.DiskBytes > 0
        && MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent);

    private static long GetUsedBytes(Worker worker) => ToDiskBytes(worker, worker.Load.DiskMilliPercent);

    private static long GetFreeBytes(Worker worker, int highWaterMilliPercent)
    {
        var freeMilliPercent = highWaterMilliPercent - worker.Load.DiskMilliPercent;
        return Math.Max(0, ToDiskBytes(worker, freeMilliPercent));
    }

    private static long ToDiskBytes(Worker worker, long milliPercent) =>
        (long)((Int128)worker.Resources.DiskBytes * milliPercent / FullDiskMilliPercent);
}
