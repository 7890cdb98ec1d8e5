using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker drain|undrain|maintenance|... ID</c>: changes the state of one worker.</summary>
/// <remarks>
/// A <see cref="DryRunRequest"/> only wraps a change. With <c>--dry-run</c> the change is simulated. Otherwise
/// <see cref="ChangeCommand.Execute"/> unwraps it and carries it out.
/// </remarks>
internal static class WorkerCommand
{
    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new("worker", "Drains, removes or replaces workers")
    {
        DrainCommand.Build(),
        BuildUndrain(),
        DecommissionCommand.Build(),
        BuildRemove(),
        MaintenanceCommand.Build(),
        DiskLostCommand.Build(),
        DiskSoundCommand.Build(),
        ConfirmCommand.Build(),
    };

    private static Command BuildUndrain()
    {
        var id = WorkerReference.CreateArgument();
        var command = new Command(
            "undrain",
            "Stops a drain. Balancing can bring back the replicas that have moved only if the worker has the "
            + "capability 'rejoin'")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                UndrainWorker = new UndrainWorkerRequest { WorkerId = session.GetRequired(id) },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                var answer = await session.Admin.UndrainWorkerAsync(change.UndrainWorker, null, cancellationToken);
                var message = $"worker {change.UndrainWorker.WorkerId} is no longer draining";
                return new ChangeCommand.Result(message) { Changed = answer.Changed };
            },
            DryRunsFirstForWarnings = true,
        }.AttachTo(command);
    }

    private static Command BuildRemove()
    {
        var id = WorkerReference.CreateArgument();
        var command = new Command("remove", "Removes a worker from the cluster; refused while it holds replicas")
        {
            id,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                RemoveWorker = new RemoveWorkerRequest { WorkerId = session.GetRequired(id) },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Client.RemoveWorkerAsync(change.RemoveWorker, call: null, cancellationToken);
                var workerId = change.RemoveWorker.WorkerId;
                var message = $"worker {workerId} is removed. {AdviseOnDisk(workerId)}";
                return new ChangeCommand.Result(message) { Changed = true };
            },
            GetDryRunNotes = (session, _) =>
                Task.FromResult<ImmutableArray<string>>([$"{AdviseOnDisk(session.GetRequired(id))}."]),
        }.AttachTo(command);
    }

    // The driver has accepted the id by now, so it is a number.
    private static string AdviseOnDisk(string workerId) =>
        DeletedDiskAdvice.For(ulong.Parse(workerId, CultureInfo.InvariantCulture));
}
