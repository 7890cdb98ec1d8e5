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
        var advice = AdviseToKeepDisk(context, worker) ?? AdviseRepair(context.Advice, worker);
        return new Violation(Severity.Warning, problem, advice);
    }

    private static string AdviseRepair(ReplicaAdvice advice, Worker worker)
    {
        if (advice.IsAnyPinnedByBasicWorker(worker.Shards))
        {
            // Basic workers block the repair, so the advice begins with "first use workers that report members".
            return advice.ForRepairs(worker.Shards, RepairAdvice);
        }

        // Any other obstacle follows the advice, such as "But without full_snapshots, new replicas start empty".
        return advice.ForLostDisk(worker, RepairAdvice);
    }
}
