using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers that send no heartbeats.</summary>
internal sealed class SilentWorkerChecker : WorkerChecker
{
    public override string Name => "worker-down";

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var health = HealthOf.Worker(worker);
        if (health is not (WorkerHealth.Silent or WorkerHealth.Down))
        {
            return null;
        }

        return Describe(context, worker, health) with { HasCommonCause = context.SilentGroups.Contains(worker) };
    }

    private static Violation Describe(HealthContext context, Worker worker, WorkerHealth health)
    {
        var silenceDuration = Wording.FormatDuration(context.Snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs);
        var problemPrefix = $"{DescribeWorker(worker)} is {HealthNames.Of(health)}: "
            + $"it has sent no heartbeat for {silenceDuration} and holds ";
        if (worker.Shards.IsEmpty)
        {
            var diskAdvice = AdviseToKeepDisk(context, worker) is null ? $". {DeletedDiskAdvice.For(worker.Id)}" : "";
            var advice = $"start it, or remove it if it is no longer needed{diskAdvice}";
            return new Violation(Severity.Warning, problemPrefix + "no replicas", advice);
        }

        var problem = problemPrefix + Plural.Of(worker.Shards.Count, "replica");
        return new Violation(Severity.Error, problem, AdviseRestart(context, worker));
    }

    private static string AdviseRestart(HealthContext context, Worker worker)
    {
        var command = InvariantText.Of($"'vectron-pd worker disk-lost {worker.Id}'");
        if (context.Advice.FindObstacleToReplacing(worker) is { } obstacle)
        {
            return $"start it again with its data directory. Run {command} only if that is lost, because {obstacle}";
        }

        return "start it again; if it will not return or its disk is lost, "
            + $"run {command} so that its replicas are replaced";
    }
}
