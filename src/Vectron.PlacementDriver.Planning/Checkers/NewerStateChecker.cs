using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers that have seen a newer state than the driver's.</summary>
internal sealed class NewerStateChecker : WorkerChecker
{
    private const string MountAdvice = "if its data directory belongs to another cluster, mount the correct directory";

    public override CheckDefinition Definition => Checks.WorkerLater;

    public override bool DegradesCluster => true;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        if (worker.ShowsLaterState != true)
        {
            return null;
        }

        var restoreAdvice = context.Snapshot.Freeze is null
            ? "if the driver was restored to an old state, run " + ShellCommand.Of("freeze declare")
            : "otherwise restore a newer backup into empty nodes, or see " + ShellCommand.Of("scheduling");
        return new Violation(
            Severity.Error,
            $"{DescribeWorker(worker)} is impaired: it reports a worker id, shard id or epoch that is newer than the driver's state, so it gets empty assignment lists",
            $"{MountAdvice}; " + restoreAdvice)
        {
            Essential = MountAdvice,
        };
    }
}
