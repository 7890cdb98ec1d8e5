using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports workers that have probably started with an empty disk. See <see cref="MissingData"/>.</summary>
internal sealed class MissingDataChecker : WorkerChecker
{
    public override CheckDefinition Definition => Checks.WorkerDataMissing;

    public override Violation? Check(HealthContext context, Worker worker)
    {
        var hasReturnedWithoutData = worker is { ReturnedWithoutData: true, IsRetired: false };
        if (!hasReturnedWithoutData || !MissingData.HasWrittenReplica(context.Snapshot, worker))
        {
            return null;
        }

        if (!MissingData.IsRefusedForHasData(worker))
        {
            return CreateViolation(
                Severity.Error,
                $"{DescribeWorker(worker)} is refused, because it started with an empty disk or another one: "
                    + "it has a new data_incarnation",
                worker,
                id => "mount its volume and start it again. " + context.Advice.AdviseIfDiskIsGone(worker, id));
        }

        return CreateViolation(
            Severity.Error,
            $"{DescribeWorker(worker)} is refused, because it started with an empty disk or an older build: "
                + "it no longer announces has_data",
            worker,
            id => "mount its volume and start it again. If its disk is sound, as after going back to an older "
                + "build, run " + ShellCommand.Of("worker disk-sound", id) + ". "
                + context.Advice.AdviseIfDiskIsGone(worker, id));
    }
}
