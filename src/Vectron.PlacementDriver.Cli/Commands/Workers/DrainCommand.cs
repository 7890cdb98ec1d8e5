using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Certificates;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker drain ID</c>: moves every replica off a worker.</summary>
internal static class DrainCommand
{
    private const string NoWayBack =
        "Without the capability 'rejoin' (change 16 in docs/appendices/worker-changes.md), "
        + "a worker never gets back a shard that it has left, even after 'undrain'. "
        + "To restart a worker, use 'vectron-pd worker maintenance' instead.";

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var workerArgument = WorkerReference.CreateArgument();
        DryRunRequest BuildRequest(Session session) => new()
        {
            DrainWorker = new DrainWorkerRequest { WorkerId = session.GetRequired(workerArgument) },
        };
        var command = new Command(
            "drain",
            "Moves every replica off a worker, which keeps serving until the moves finish. "
            + "Only a worker with the capability 'rejoin' can later get those shards back")
        {
            workerArgument,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(BuildRequest),
            DescribeRisk = (session, cancellationToken) =>
                DiscardWarning.DescribeDrainOrMoveAsync(session, BuildRequest(session), cancellationToken),
            Execute = ExecuteAsync,
            GetDryRunReminder = async (session, token) =>
            {
                var workerId = ulong.Parse(session.GetRequired(workerArgument), CultureInfo.InvariantCulture);
                var picture = await ClusterStateReader.FetchWorkerAsync(session, workerId, token);
                return Rejoining.AllCan(picture, [workerId]) ? null : NoWayBack;
            },
            DryRunsFirstForWarnings = true,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var idText = change.DrainWorker.WorkerId;
        var answer = await session.Client.DrainWorkerAsync(change.DrainWorker, call: null, cancellationToken);
        var workerId = ulong.Parse(idText, CultureInfo.InvariantCulture);
        var initialPicture = await ClusterStateReader.FetchWorkerAsync(session, workerId, cancellationToken);
        var replicasToMove = initialPicture.Shards.Values
            .Count(shard => !shard.Retiring && shard.Replicas.Contains(workerId));

        // Say it before the wait, while the operator can still undrain.
        if (!Rejoining.AllCan(initialPicture, [workerId]))
        {
            CommandOutput.WriteHint(NoWayBack);
        }

        // A worker may ask only about itself, so it gets the driver's reason, but no word on other moves and pauses.
        var explainsWait = session.Get(ChangeWaiter.WaitOption) && !await IsWorkerAsync(session, cancellationToken);
        if (explainsWait)
        {
            await WarnIfDrainPausedAsync(session, cancellationToken);
        }

        var result = new ChangeCommand.Result(
            Message: $"worker {idText} is draining (replicas to move: {replicasToMove})",
            ProgressLabel: $"replicas on worker {idText}",
            FinalMessage: $"worker {workerId} no longer holds replicas: it may be stopped and removed. "
                + $"{DeletedDiskAdvice.ScrubFirst}. {DeletedDiskAdvice.For(workerId)}")
        {
            Changed = answer.Changed,
            StallReporter = explainsWait
                ? new(new DrainStallExplainer(session, workerId).PollAsync, TimeProvider.System)
                : null,
        };
        return new GoalWait(session, new Goal { DrainedWorkerId = idText })
        {
            ObstaclePrefix = $"do not stop worker {workerId}, which is still draining: ",
            ShowsEstimate = explainsWait,
        }.AddTo(result);
    }

    private static async Task<bool> IsWorkerAsync(Session session, CancellationToken cancellationToken)
    {
        var caller = await session.Admin.DescribeCallerAsync(call: null, cancellationToken);
        return caller.Value.Identity.StartsWith($"{CertificateHolder.WorkerRole}/", StringComparison.Ordinal);
    }

    private static async Task WarnIfDrainPausedAsync(Session session, CancellationToken cancellationToken)
    {
        var scheduling = await session.FetchSchedulingAsync(cancellationToken);
        var drainPause = scheduling.Pauses.FirstOrDefault(pause => pause.Kind == "drain");
        if (drainPause is null)
        {
            return;
        }

        var since = Display.FormatTime(drainPause.SinceUnixMs);
        var reason = drainPause.Reason.Length > 0 ? $" ({drainPause.Reason})" : "";
        CommandOutput.WriteNote($"draining has been paused since {since}{reason}: "
            + "nothing moves until you run 'vectron-pd scheduling resume drain'");
    }
}
