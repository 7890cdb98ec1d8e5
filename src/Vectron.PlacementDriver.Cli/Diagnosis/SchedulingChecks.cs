using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>What was stopped on purpose, and may have been forgotten.</summary>
internal static class SchedulingChecks
{
    /// <summary>Checks what is paused or frozen.</summary>
    public static IEnumerable<Finding> Run(GetSchedulingResponse scheduling)
    {
        if (scheduling.Freeze is { } freeze)
        {
            yield return new Finding(
                Severity.Error,
                "frozen",
                $"the cluster is frozen since {Sheet.Time(freeze.SinceUnixMs)}, and nothing is placed, moved or removed: {freeze.Reason}",
                freeze.Obstacles.Count == 0
                    ? "check that every worker is back, then end it with freeze leave"
                    : $"before freeze leave can end it: {string.Join("; ", freeze.Obstacles)}");
        }

        if (scheduling.BasicWorkers.Length > 0)
        {
            yield return new Finding(
                Severity.Warning, "basic-workers", scheduling.BasicWorkers, "use workers that send running_shards, shard_membership and shard_progress");
        }

        if (scheduling.ShardsWithoutSpare.Length > 0)
        {
            yield return new Finding(
                Severity.Warning, "no-spare", scheduling.ShardsWithoutSpare, "add a worker; with reserve_spare_worker=1, balancing leaves each shard one");
        }

        if (scheduling.WorkersWithTooLongLists.Count > 0)
        {
            yield return new Finding(
                Severity.Error,
                "list-too-long",
                $"the lists of workers {string.Join(", ", scheduling.WorkersWithTooLongLists)} are longer than the 4 MiB that their clients accept, so they get none",
                "delete collections, or add workers that take over shards; use fewer shards_per_collection");
        }

        foreach (var pause in SchedulingReport.Of(scheduling).Pauses)
        {
            yield return new Finding(Severity.Warning, "paused", pause.Describe(), $"when the reason no longer applies: scheduling resume {pause.Kind}");
        }
    }
}
