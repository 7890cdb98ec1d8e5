using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers whose disk is lost, for as long as they remain in the worker list.</summary>
internal sealed class RetiredWorkerChecker : WorkerChecker
{
    private const string RepairAdvice = "run 'vectron-pd moves' to follow the repair; if no other worker is eligible, "
        + "stop this worker, empty its data directory and start it: it gets a new id and can take the replicas";

    public override string Name => "worker-retired";

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (HealthOf.Worker(worker) != WorkerHealth.Retired)
        {
            return null;
        }

        var replicas = Plural.Of(worker.Shards.Count, "replica");
        var problem = $"{DescribeWorker(worker)} is retired, with {replicas} still to replace";

        // If the disk may hold the last copy of a shard, the operator must keep it rather than empty it.
        var advice = AdviseToKeepDisk(context, worker) ?? AdviseRepair(context, worker);
        return new Violation(Severity.Warning, problem, advice);
    }

    private static string AdviseRepair(HealthContext context, Worker worker)
    {
        if (context.Advice.IsAnyPinnedByBasicWorker(worker.Shards))
        {
            // Basic workers block a repair, so the remedy comes first: "first use workers that report members ...".
            return context.Advice.ForRepairs(worker.Shards, RepairAdvice);
        }

        // ForLostDisk appends any other obstacle: "... But without full_snapshots, new replicas start empty".
        return context.Advice.ForLostDisk(worker, RepairAdvice);
    }
}
