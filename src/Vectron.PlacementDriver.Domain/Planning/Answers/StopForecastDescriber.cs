using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Describes a <see cref="StopForecast"/> for an operator.</summary>
internal static class StopForecastDescriber
{
    public static ImmutableArray<string> Describe(PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> otherWorkers)
    {
        var workerNames = Wording.FormatWorkers(forecast.WorkerIds);
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(InvariantText.Of(
            $"If {workerNames} stopped now, {forecast.ShardCount} of {snapshot.Shards.Values.Count(shard => !shard.Retiring)} shards would lose at least one replica."));
        sentences.Add(forecast.ShardsLosingQuorum.IsEmpty
            ? "No shard would lose its quorum."
            : Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsLosingQuorum, "would lose its", "would lose their")} majority and stop serving until one of the workers is back"));
        // These workers are not absent in the sense of the glossary: they are still listed as up.
        if (FindWorkersTakingNoPart(snapshot, forecast) is [_, ..] absentIds)
        {
            sentences.Add($"The replicas on {Wording.FormatWorkers(absentIds)} do not count: their worker may have crashed, or they name no leader, as while they open after a restart.");
        }

        if (!forecast.ShardsLosingLastCopy.IsEmpty)
        {
            sentences.Add(Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsLosingLastCopy)} would have no complete copy left on a live worker"));
        }

        if (forecast.ConflictingWorkerIds is [_, ..] ids)
        {
            sentences.Add($"Shards would have no majority while {Wording.FormatWorkers(ids)}, "
                + $"now in maintenance, {(ids.Length == 1 ? "is" : "are")} stopped too.");
        }

        if (!forecast.ShardsKeepingOneCopy.IsEmpty)
        {
            sentences.Add(Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsKeepingOneCopy)} would keep only one complete copy on a live worker"));
        }

        if (!forecast.ShardsWithoutQuorum.IsEmpty)
        {
            sentences.Add(Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsWithoutQuorum, "has", "have")} no live majority even now"));
        }

        if (!forecast.ShardsLosingRedundancy.IsEmpty)
        {
            sentences.Add(Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsLosingRedundancy)} would keep serving with reduced redundancy"));
        }

        if (forecast.RoutedShardCount > 0)
        {
            sentences.Add($"Gateways send requests to {(forecast.WorkerIds.Length == 1 ? "this worker" : "these workers")} for {Plural.Of(forecast.RoutedShardCount, "shard")}. To stop a worker without failed calls, first run 'vectron-pd worker maintenance ID TIME --wait'.");
        }

        sentences.AddRange(DescribeRepair(snapshot, forecast, otherWorkers));
        sentences.Add(GetAdvice(snapshot, forecast));
        return sentences.ToImmutable();
    }

    // Finds the other workers whose replicas are live, but do not count towards a majority. The worker list shows them
    // as up, so an operator would not understand the forecast unless it names them.
    private static ulong[] FindWorkersTakingNoPart(PlacementSnapshot snapshot, StopForecast forecast) =>
    [
        .. forecast.ShardsLosingQuorum.Concat(forecast.ShardsLosingLastCopy)
            .SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id]))
            .Where(replica => replica is { IsLive: true, TakesPart: false })
            .Select(replica => replica.WorkerId)
            .Except(forecast.WorkerIds)
            .Order(),
    ];

    private static IEnumerable<string> DescribeRepair(
        PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> otherWorkers)
    {
        if (forecast.ShardCount == 0)
        {
            yield break;
        }

        // These shards keep their replicas on the stopped workers, because a replacement might be empty.
        if (!forecast.ShardsKeepingReplicas.IsEmpty)
        {
            yield return Wording.ToSentence($"{Wording.FormatShards(forecast.ShardsKeepingReplicas)} would never be repaired, because new replicas might be empty; run 'vectron-pd doctor' for details");
            if (forecast.ShardsKeepingReplicas.Length == forecast.ShardCount)
            {
                yield break;
            }
        }

        yield return $"If the stopped workers did not return, {DescribeTakeover(forecast, otherWorkers.Length)}.";
        var stopping = forecast.WorkerIds.Select(id => snapshot.Workers[id]).ToArray();
        if (stopping.All(HasKnownDiskUsage) && otherWorkers.Length > 0 && otherWorkers.All(HasKnownDiskUsage))
        {
            var neededBytes = stopping.Sum(GetUsedBytes);
            var freeBytes = otherWorkers.Sum(worker => Math.Max(0, GetFreeBytes(worker, snapshot.Settings.DiskHighWaterMilliPercent)));
            yield return InvariantText.Of($"The selected workers use about {Wording.FormatBytes(neededBytes)} of disk; the others have {Wording.FormatBytes(freeBytes)} left below their high-water mark")
                + (freeBytes >= neededBytes ? "." : ", which is too little.");
        }
    }

    private static string DescribeTakeover(StopForecast forecast, int otherWorkerCount)
    {
        var others = InvariantText.Of($"the other eligible workers ({otherWorkerCount})");
        if (!forecast.UnrepairableShards.IsEmpty)
        {
            return $"{Wording.FormatShards(forecast.UnrepairableShards)} could not be repaired: "
                + $"too few of {others} are allowed to hold these shards";
        }

        var scope = forecast.ShardsKeepingReplicas.IsEmpty ? "" : " of the remaining shards";
        return $"{others} could take over every lost replica{scope}";
    }

    private static string GetAdvice(PlacementSnapshot snapshot, StopForecast forecast)
    {
        var isOne = forecast.WorkerIds.Length == 1;
        if (!forecast.ShardsLosingQuorum.IsEmpty)
        {
            var advice = isOne
                ? "Do not stop this worker: wait until the missing replicas are back"
                : "Do not stop them together: stop one after the other";
            var workers = isOne ? "the worker" : "them";
            return forecast.CanDrain ? $"{advice}, or drain {workers} first." : $"{advice}.";
        }

        if (!forecast.ShardsLosingLastCopy.IsEmpty)
        {
            return $"Do not stop {(isOne ? "this worker" : "them together")}, except to refill the incomplete replicas, and do not empty {(isOne ? "its disk" : "their disks")}. {EnglishMessages.EmptyReplicaAdvice}.";
        }

        var seconds = snapshot.Settings.EffectiveDownAfterMs / 1000;
        var restartAdvice = forecast.ShardsKeepingReplicas.Length == forecast.ShardCount
            ? ""
            : InvariantText.Of($" Before a restart, put them in maintenance; otherwise their replicas are replaced after {seconds} s of silence.");
        var removalAdvice = forecast switch
        {
            { ShardCount: 0 } => "",
            { CanDrain: true } => " To remove them for good, drain them first.",
            _ => " Keep their disks: they cannot be drained, because new replicas might be empty.",
        };
        var condition = forecast.ConflictingWorkerIds.IsEmpty ? "" : " once that maintenance has ended";
        return $"The selected workers may stop{condition}.{restartAdvice}{removalAdvice}";
    }

    private static bool HasKnownDiskUsage(Worker worker) => worker.Resources.DiskBytes > 0
        && MeasuredLoad.HasDisk(worker.Load.CpuMilliPercent, worker.Load.DiskMilliPercent);

    private static long GetUsedBytes(Worker worker) => (long)((UInt128)(ulong)worker.Resources.DiskBytes * (uint)worker.Load.DiskMilliPercent / 100_000U);

    private static long GetFreeBytes(Worker worker, int highWaterMilliPercent) =>
        (long)((Int128)worker.Resources.DiskBytes * (highWaterMilliPercent - worker.Load.DiskMilliPercent) / 100_000);
}
