using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Waits until a change is complete, and shows the progress.</summary>
internal static class ChangeWaiter
{
    /// <summary>The <c>--wait</c> option.</summary>
    public static Option<bool> WaitOption { get; } = new("--wait")
    {
        Description = "Wait until the change is complete, and show the progress",
    };

    /// <summary>The <c>--wait-timeout</c> option.</summary>
    public static Option<string> TimeoutOption { get; } = CreateTimeoutOption();

    /// <summary>Warns of <c>--wait-timeout</c> and the given options, in a command that does not wait.</summary>
    public static void WarnOfIgnoredOptions(Session session, IEnumerable<Option> waitOptions)
    {
        foreach (var option in waitOptions.Append(TimeoutOption).Where(session.IsGiven))
        {
            CommandOutput.WriteError($"warning: {option.Name} has no effect without --wait: the command does not wait");
        }
    }

    /// <summary>Waits until the change completes, is aborted, or exceeds the time limit.</summary>
    /// <param name="session">The session. Its command must have the option <see cref="TimeoutOption"/>.</param>
    /// <param name="change">Defines how to measure progress and how to detect an abort.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The exit code and the final message.</returns>
    public static Task<(ExitCode Code, string Message)> WaitForCompletionAsync(
        Session session, ChangeCommand.Result change, CancellationToken cancellationToken) =>
        WaitForCompletionAsync(session, change, session.GetDuration(TimeoutOption), cancellationToken);

    /// <summary>Like the other overload, for a part of a wait, which has only the rest of the time limit.</summary>
    public static async Task<(ExitCode Code, string Message)> WaitForCompletionAsync(
        Session session, ChangeCommand.Result change, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeoutSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeoutSource.CancelAfter(limit > TimeSpan.Zero ? limit : TimeSpan.Zero);

        // The last count is kept for the message after a timeout or an interrupt.
        int? lastRemaining = null;
        try
        {
            return await ProgressDisplay.RunAsync(change.ProgressLabel, showRemaining => PollOrWatchAsync(
                session,
                change,
                reportRemaining: remaining =>
                {
                    lastRemaining = remaining;
                    showRemaining(remaining);
                },
                timeoutSource.Token));
        }
        catch (OperationCanceledException)
        {
            change.StallReporter?.WriteLastReasons();
            var message = DescribeUnfinishedChange(change, lastRemaining);
            var isInterrupted = cancellationToken.IsCancellationRequested;
            if (isInterrupted)
            {
                CommandOutput.WriteError(message);
                throw;
            }

            return (ExitCode.WaitTimedOut, message);
        }
    }

    private static Task<(ExitCode Code, string Message)> PollOrWatchAsync(
        Session session, ChangeCommand.Result change, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        return change.Poll is { } poll
            ? poll(reportRemaining, cancellationToken)
            : WatchAsync(session, change, reportRemaining, cancellationToken);
    }

    // A change without a poll has CountRemaining, which is applied to each state that the watch sends.
    private static async Task<(ExitCode Code, string Message)> WatchAsync(
        Session session, ChangeCommand.Result change, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        await foreach (var update in session.Client.WatchPicturesAsync(new WatchRequest(), cancellationToken))
        {
            var remaining = change.CountRemaining!(update.Picture);
            reportRemaining(remaining);

            if (await FindOutcomeAsync(change, update.Picture, remaining, cancellationToken) is { } outcome)
            {
                return outcome;
            }
        }

        throw new OperationCanceledException(cancellationToken);
    }

    // Returns null while the wait must go on.
    private static async Task<(ExitCode Code, string Message)?> FindOutcomeAsync(
        ChangeCommand.Result change, ClusterPicture picture, int remaining, CancellationToken cancellationToken)
    {
        // A withdrawn goal may also leave nothing to count, so this check comes first.
        if (change.FindAbortReason?.Invoke(picture) is { } reason)
        {
            return (ExitCode.Refused, reason);
        }

        if (change.CheckGoal is null)
        {
            return remaining == 0 ? (ExitCode.Done, change.FinalMessage) : null;
        }

        try
        {
            return await change.CheckGoal(picture, cancellationToken);
        }
        catch (PlacementDriverException failure) when (GoalWait.IsTemporary(failure))
        {
            // Like the watch, the wait outlasts an election.
            return null;
        }
    }

    private static string DescribeUnfinishedChange(ChangeCommand.Result change, int? remaining)
    {
        var progress = remaining is null
            ? "the progress is not known"
            : string.Create(CultureInfo.InvariantCulture, $"{change.ProgressLabel}: {remaining} left");

        // Later lines may be commands to copy, so the progress joins the first.
        var lines = change.Message.Split('\n');
        return string.Join('\n', [$"{lines[0]}; {progress}; the change continues", .. lines[1..]]);
    }

    private static Option<string> CreateTimeoutOption()
    {
        var option = new Option<string>("--wait-timeout")
        {
            Description = "Time limit for --wait. On timeout, the command exits with code 8, but the change continues",
            DefaultValueFactory = _ => "1h",
        };
        option.Validators.Add(result => Durations.Validate("--wait-timeout", result));
        return option;
    }
}
