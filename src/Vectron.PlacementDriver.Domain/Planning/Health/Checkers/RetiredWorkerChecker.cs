using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports workers whose disk is lost, for as long as they remain in the worker list.</summary>
internal sealed class RetiredWorkerChecker : WorkerChecker
{
    private const string RepairAdvice = "run 'vectron-pd moves' to follow the repair; if no other worker is eligible, "
        + "stop this worker, empty its data directory and start it: it gets a new id and can take the replicas";

    public override CheckDefinition Definition => Checks.WorkerRetired;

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

    // If a basic worker blocks the repair, the operator must deal with that first. Other obstacles are only mentioned.
    private static string AdviseRepair(HealthContext context, Worker worker) =>
        context.Advice.IsAnyBlockedByBasicWorker(worker.Shards)
            ? context.Advice.PrependRemedy(worker.Shards, RepairAdvice)
            : context.Advice.AppendObstacle(worker, RepairAdvice);
}
