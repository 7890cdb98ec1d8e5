using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Describes a forecast in sentences.</summary>
internal static class StopSentences
{
    public static ImmutableArray<string> Of(PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> others)
    {
        var workerNames = Wording.Workers(forecast.WorkerIds);
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(Sentence.Of(
            $"If {workerNames} stopped now, {forecast.Shards} of {snapshot.Shards.Values.Count(shard => !shard.Retiring)} shards would lose at least one replica."));
        sentences.Add(forecast.LosesQuorum.IsEmpty
            ? "No shard would lose its quorum."
            : Wording.AsSentence($"{Wording.Shards(forecast.LosesQuorum, "would lose its", "would lose their")} majority and stop serving until one of the workers is back"));
        if (!forecast.WithoutQuorum.IsEmpty)
        {
            sentences.Add(Wording.AsSentence($"{Wording.Shards(forecast.WithoutQuorum, "has", "have")} no live majority even now"));
        }

        if (!forecast.LosesRedundancy.IsEmpty)
        {
            sentences.Add(Wording.AsSentence($"{Wording.Shards(forecast.LosesRedundancy)} would keep serving with reduced redundancy"));
        }

        if (forecast.Routed > 0)
        {
            sentences.Add($"Gateways send requests to these workers for {Wording.Count(forecast.Routed, "shard")}. To stop a worker without failed calls, first run worker maintenance ID TIME --wait.");
        }

        sentences.AddRange(DescribeRefill(snapshot, forecast, others));
        sentences.Add(Advise(snapshot, forecast));
        return sentences.ToImmutable();
    }

    private static IEnumerable<string> DescribeRefill(
        PlacementSnapshot snapshot, StopForecast forecast, ImmutableArray<Worker> others)
    {
        if (forecast.Shards == 0)
        {
            yield break;
        }

        if (!forecast.KeepsReplicas.IsEmpty)
        {
            yield return Wording.AsSentence($"{Wording.Shards(forecast.KeepsReplicas)} would never be repaired, because new replicas might be empty: see doctor");
            if (forecast.KeepsReplicas.Length == forecast.Shards)
            {
                yield break;
            }
        }

        yield return forecast.CannotRefill.IsEmpty
            ? Sentence.Of($"If they did not return, the {others.Length} other eligible workers could take over every {(forecast.KeepsReplicas.IsEmpty ? "lost" : "remaining")} replica.")
            : Sentence.Of($"If they did not return, {Wording.Shards(forecast.CannotRefill)} could not be repaired: too few of the {others.Length} other eligible workers are allowed to hold these shards.");
        var stopping = forecast.WorkerIds.Select(id => snapshot.Workers[id]).ToArray();
        if (stopping.All(HasKnownDisk) && others.Length > 0 && others.All(HasKnownDisk))
        {
            var needed = stopping.Sum(UsedBytes);
            var free = others.Sum(worker => Math.Max(0, FreeBytes(worker, snapshot.Settings.DiskHighWaterMilliPercent)));
            yield return Sentence.Of($"They use about {Wording.Bytes(needed)} of disk; the others have {Wording.Bytes(free)} left below their high-water mark")
                + (free >= needed ? "." : ", which is too little.");
        }
    }

    private static string Advise(PlacementSnapshot snapshot, StopForecast forecast)
    {
        if (!forecast.CanStop)
        {
            return forecast.WorkerIds.Length == 1
                ? "Do not stop this worker: wait until the missing replicas are back, or drain the worker first."
                : "Do not stop them together: stop one after the other, or drain them first.";
        }

        var seconds = snapshot.Settings.SilenceUntilDownMs / 1000;
        return forecast.Shards == 0
            ? "They may stop."
            : forecast.KeepsReplicas.Length == forecast.Shards
            ? "They may stop. To remove them for good, drain them first."
            : Sentence.Of($"They may stop. Before a restart, put them in maintenance; otherwise their replicas are replaced after {seconds} s of silence. To remove them for good, drain them first.");
    }

    private static bool HasKnownDisk(Worker worker) => worker.Resources.DiskBytes > 0 && worker.Load.DiskMilliPercent > 0;

    private static long UsedBytes(Worker worker) => (long)((UInt128)(ulong)worker.Resources.DiskBytes * (uint)worker.Load.DiskMilliPercent / 100_000U);

    private static long FreeBytes(Worker worker, int highWater) =>
        (long)((Int128)worker.Resources.DiskBytes * (highWater - worker.Load.DiskMilliPercent) / 100_000);
}
