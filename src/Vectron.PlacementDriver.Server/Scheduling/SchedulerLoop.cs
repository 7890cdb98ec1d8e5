using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Periodically asks each task for a command and proposes it. Failures are logged and never fatal: a failing task backs
/// off, and the others continue.
/// </summary>
internal sealed partial class SchedulerLoop(
    IEnumerable<IScheduledTask> tasks, IReplicationHost replication, TimeProvider time, ILogger<SchedulerLoop> logger)
    : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    // A new cluster's nodes announce their addresses as soon as it is founded.
    private static readonly TimeSpan NewClusterPollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan ProposalTimeout = TimeSpan.FromSeconds(5);

    private readonly TaskState[] taskStates = [.. tasks.Select(task => new TaskState(task))];

    /// <summary>Runs each task once. A background task is only started, unless it is still running.</summary>
    public async Task RunTasksAsync(CancellationToken stoppingToken)
    {
        foreach (var taskState in taskStates)
        {
            if (!taskState.ScheduledTask.RunsInBackground)
            {
                await RunAsync(taskState, stoppingToken);
            }
            else if (taskState.BackgroundRun.IsCompleted)
            {
                await taskState.BackgroundRun;
                taskState.BackgroundRun = Task.Run(() => RunAsync(taskState, stoppingToken), stoppingToken);
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                var isNewCluster = replication.Current.Identity is null;
                var interval = isNewCluster ? NewClusterPollInterval : PollInterval;
                await RunTasksAsync(stoppingToken);
                await Task.Delay(interval, time, stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node is stopping. Background tasks log their own failures, so they can only throw a cancellation.
            await Task.WhenAll(taskStates.Select(taskState => taskState.BackgroundRun))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunAsync(TaskState taskState, CancellationToken stoppingToken)
    {
        if (taskState.IsBackingOff(time))
        {
            return;
        }

        try
        {
            while (taskState.ScheduledTask.GetNextCommand() is { } command)
            {
                var isAccepted = await ProposeAsync(command, stoppingToken);
                if (!isAccepted || !taskState.ScheduledTask.HasMoreWork)
                {
                    break;
                }
            }

            // A refused command is no failure: the task has run, and the cluster has answered.
            taskState.EndBackoff();
        }
        catch (ReplicationException exception)
        {
            Log.NotPossibleNow(logger, taskState.Name, exception.Message);
            HandleFailure(taskState);
        }
#pragma warning disable CA1031 // A task that fails may succeed later, and must not stop the node's other work.
        catch (Exception exception) when (!IsCausedByStop(exception, stoppingToken))
#pragma warning restore CA1031
        {
            Log.Failed(logger, exception, taskState.Name);
            HandleFailure(taskState);
        }
    }

    // Returns whether the command was accepted.
    private async Task<bool> ProposeAsync(Command command, CancellationToken stoppingToken)
    {
        var (outcome, _) = await CommitAsync(command, stoppingToken);
        if (!outcome.IsAccepted)
        {
            Log.Refused(logger, command.GetType().Name, outcome.Message);
            return false;
        }

        var isTooFrequentToLog = command is RecordSteadyBeats or MarkWorkersSuspect;
        if (!isTooFrequentToLog)
        {
            Log.CarriedOut(logger, command.GetType().Name);
        }

        return true;
    }

    private async Task<CommittedCommand> CommitAsync(Command command, CancellationToken stoppingToken)
    {
        using var timeout = new CancellationTokenSource(ProposalTimeout, time);
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stoppingToken);
        try
        {
            return await replication.ProposeAsync(command, key: null, deadline: DateTime.MaxValue, linkedSource.Token);
        }
        catch (OperationCanceledException)
            when (timeout.IsCancellationRequested && !stoppingToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"{command.GetType().Name} was not applied within {ProposalTimeout.TotalSeconds} s. "
                + "The nodes may be overloaded, or their disks or network may be slow.");
        }
    }

    private void HandleFailure(TaskState taskState)
    {
        // The task is told about every failure, even if it threw before anything was proposed.
        taskState.ScheduledTask.OnProposalFailed();
        taskState.StartOrDoubleBackoff(time);
    }

    private static bool IsCausedByStop(Exception exception, CancellationToken stoppingToken) =>
        exception is OperationCanceledException && stoppingToken.IsCancellationRequested;

    /// <summary>A task and its backoff after a failure.</summary>
    private sealed class TaskState(IScheduledTask task)
    {
        private static readonly TimeSpan MinBackoff = TimeSpan.FromMilliseconds(500);

        // Keep this below 5 s (ObservationPeriod.MaxCheckGap). After a longer gap, a task that looks for silent workers
        // assumes that this node was paused, and counts their silence from zero again.
        private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(4);

        // How long to wait after the last failure; zero unless the last run failed.
        private TimeSpan backoff;
        private long failureTimestamp;

        public IScheduledTask ScheduledTask => task;

        public Task BackgroundRun { get; set; } = Task.CompletedTask;

        public string Name => task.GetType().Name;

        public bool IsBackingOff(TimeProvider clock) =>
            backoff > TimeSpan.Zero && clock.GetElapsedTime(failureTimestamp) < backoff;

        public void EndBackoff() => backoff = TimeSpan.Zero;

        public void StartOrDoubleBackoff(TimeProvider clock)
        {
            failureTimestamp = clock.GetTimestamp();
            backoff = backoff == TimeSpan.Zero ? MinBackoff : Backoff.GetDelay(backoff, doublings: 1, MaxBackoff);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(3200, LogLevel.Information, "{Command} carried out")]
        public static partial void CarriedOut(ILogger logger, string command);

        [LoggerMessage(3201, LogLevel.Information, "{Command} refused: {Reason}")]
        public static partial void Refused(ILogger logger, string command, string reason);

        [LoggerMessage(3202, LogLevel.Debug, "{Duty} has to wait: {Reason}")]
        public static partial void NotPossibleNow(ILogger logger, string duty, string reason);

        [LoggerMessage(3203, LogLevel.Warning, "{Duty} failed and will be tried again")]
        public static partial void Failed(ILogger logger, Exception exception, string duty);
    }
}
