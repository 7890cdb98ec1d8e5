using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client.Watching;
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
        var replicasToMove = FindShardsToMove(initialPicture, workerId).Length;

        // Say it before the wait, while the operator can still undrain.
        if (!Rejoining.AllCan(initialPicture, [workerId]))
        {
            CommandOutput.WriteHint(NoWayBack);
        }

        if (session.Get(ChangeWaiter.WaitOption))
        {
            await WarnIfDrainPausedAsync(session, cancellationToken);
        }

        var stuckShards = new StuckShards(session);
        return new ChangeCommand.Result(
            Message: $"worker {idText} is draining (replicas to move: {replicasToMove})",
            ProgressLabel: $"replicas on worker {idText}",
            CountRemaining: picture => CountHeldReplicas(picture, workerId))
        {
            Changed = answer.Changed,
            WatchedWorkerId = workerId,
            CheckGoal = (picture, token) => CheckGoalAsync(picture, workerId, stuckShards, token),
            FindAbortReason = picture => FindCancellation(picture, workerId),
            StallReporter = new(new DrainStallExplainer(session, workerId).PollAsync, TimeProvider.System),
            ShowsEstimate = true,
        };
    }

    private static async Task<(ExitCode Code, string Message)?> CheckGoalAsync(
        ClusterPicture picture, ulong workerId, StuckShards stuckShards, CancellationToken cancellationToken)
    {
        if (CountHeldReplicas(picture, workerId) == 0)
        {
            return (ExitCode.Done, $"worker {workerId} no longer holds replicas: it may be stopped and removed. "
                + $"{DeletedDiskAdvice.ScrubFirst}. {DeletedDiskAdvice.For(workerId)}");
        }

        var shards = FindShardsToMove(picture, workerId);
        return await stuckShards.CheckAsync(shards, copyObstacles: [], cancellationToken) is { } obstacle
            ? (ExitCode.No, $"do not stop worker {workerId}, which is still draining: {obstacle}")
            : null;
    }

    private static ShardView[] FindShardsToMove(ClusterPicture picture, ulong workerId) =>
        [.. picture.Shards.Values.Where(shard => !shard.Retiring && shard.Replicas.Contains(workerId))];

    /// <summary>
    /// Counts the replicas that a worker must drop before it can be removed. This includes replicas of shards that no
    /// longer list the worker as a member, so the wait uses this count.
    /// </summary>
    internal static int CountHeldReplicas(ClusterPicture picture, ulong workerId) =>
        picture.Workers.TryGetValue(workerId, out var worker) ? worker.Replicas : 0;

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

    /// <summary>Says that the drain was cancelled; null if it goes on, or has nothing left to move.</summary>
    internal static string? FindCancellation(ClusterPicture picture, ulong workerId) =>
        picture.Workers.GetValueOrDefault(workerId) is { Draining: false, Replicas: > 0 } worker
            ? $"worker {workerId} is no longer draining: "
                + $"the drain was cancelled (remaining replicas: {worker.Replicas})"
            : null;
}
