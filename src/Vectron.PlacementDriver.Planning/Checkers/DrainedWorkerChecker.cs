using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers whose drain has finished.</summary>
internal sealed class DrainedWorkerChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerDrained;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var isDrained = worker is { IsDrained: true, IsDecommissioning: null, IsServing: true };
        if (!isDrained)
        {
            return null;
        }

        var problem = $"{DescribeWorker(worker)} is drained and holds no replicas";
        var keepDisk = AdviseToKeepDisk(context, worker);
        return CreateViolation(
            Severity.Warning,
            problem,
            worker,
            id => keepDisk ?? AdviseToRemove(id) + AdviseToReuse(id, worker.SupportsRejoin));
    }

    private static AdviceText AdviseToRemove(string id) =>
        "stop it and run " + ShellCommand.Of("worker remove", id) + ". "
        + DeletedDiskAdvice.ScrubFirst + ". " + DeletedDiskAdvice.For(id) + ". ";

    private static AdviceText AdviseToReuse(string id, bool canReturn) => canReturn
        ? "If you want to reuse the worker instead, run " + ShellCommand.Of("worker undrain", id)
        : "If you want to reuse the worker instead, stop it, empty its data directory, "
            + "run " + ShellCommand.Of("worker decommission", id) + ", and start it";
}
