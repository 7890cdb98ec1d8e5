using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers whose disk is lost, for as long as they remain in the worker list.</summary>
internal sealed class RetiredWorkerChecker : WorkerChecker
{
    private static readonly AdviceText FollowRepair = "run " + ShellCommand.Of("moves") + " to follow the repair";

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

    private static AdviceText AdviseRepair(HealthContext context, Worker worker)
    {
        var advice = FindSuccessorId(context.Snapshot, worker) is { } successorId
            ? FollowRepair + InvariantText.Of($". Worker {successorId} has taken its address, ")
                + "so leave the data directory there as it is"
            : FollowRepair + "; if no other worker is eligible, stop this worker, empty its data directory and "
                + "start it: it gets a new id and can take the replicas";

        // If a basic worker blocks the repair, the operator must deal with that first. Other obstacles are only
        // mentioned.
        return context.Advice.IsAnyBlockedByBasicWorker(worker.Shards)
            ? context.Advice.PrependRemedy(worker.Shards, advice)
            : context.Advice.AppendObstacle(worker, advice);
    }

    // The finding names the gRPC address, so a worker that has taken only that one counts too.
    private static ulong? FindSuccessorId(PlacementSnapshot snapshot, Worker retired) =>
        snapshot.Workers.Values.FirstOrDefault(worker =>
            !worker.IsRetired
            && (worker.RaftAddress == retired.RaftAddress || worker.GrpcAddress == retired.GrpcAddress))?.Id;
}
