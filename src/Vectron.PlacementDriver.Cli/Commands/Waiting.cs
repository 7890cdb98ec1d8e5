using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Watches the cluster until a change is complete, and shows the progress and the estimated time left.
/// </summary>
internal static class Waiting
{
    /// <summary>The <c>--wait</c> option.</summary>
    public static Option<bool> Wait { get; } = new("--wait") { Description = "Wait until the change is complete, and show the progress" };

    /// <summary>The <c>--wait-timeout</c> option.</summary>
    public static Option<string> Limit { get; } = CreateTimeoutOption();

    /// <summary>Waits until the change completes, is aborted, or exceeds the time limit.</summary>
    /// <param name="session">The session. Its command must have the option <see cref="Limit"/>.</param>
    /// <param name="done">Defines how to measure progress and how to detect an abort.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The exit code and the final message.</returns>
    public static async Task<(ExitCode Code, string Message)> WaitForCompletionAsync(
        Session session, Change.Done done, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Durations.Parse(session.Get(Limit))!.Value);
        var remaining = -1;
        try
        {
            return await ProgressDisplay.RunAsync(done.Label, FollowAsync);
        }
        catch (OperationCanceledException)
        {
            var message = string.Create(
                CultureInfo.InvariantCulture, $"{done.Message}; {(remaining < 0 ? "the progress is not known" : $"{done.Label}: {remaining} left")}; the change continues");
            if (!cancellationToken.IsCancellationRequested)
            {
                return (ExitCode.WaitTimedOut, message);
            }

            CommandOutput.WriteError(message);
            throw;
        }

        Task<(ExitCode Code, string Message)> FollowAsync(Action<int> show)
        {
            return done.Poll is { } poll ? poll(Report, limit.Token) : WatchAsync(session, done, Report, limit.Token);

            void Report(int current)
            {
                if (current != remaining)
                {
                    show(remaining = current);
                }
            }
        }
    }

    private static async Task<(ExitCode Code, string Message)> WatchAsync(
        Session session, Change.Done done, Action<int> report, CancellationToken cancellationToken)
    {
        var notes = done.ExplainStall is null ? null : new StallNotes(done.ExplainStall, TimeProvider.System);
        await foreach (var update in session.Client.WatchPicturesAsync(new WatchRequest(), cancellationToken))
        {
            var remaining = done.CountRemaining!(update.Picture);
            report(remaining);
            if (remaining == 0 && (done.HasMoreWork is null || !await done.HasMoreWork(cancellationToken)))
            {
                return (ExitCode.Done, done.FinalMessage);
            }

            if (done.FindAbortReason?.Invoke(update.Picture) is { } reason)
            {
                return (ExitCode.Refused, reason);
            }

            // The watch sends a progress update every second, so this code runs even if the cluster does not change.
            foreach (var note in notes is null ? [] : await notes.UpdateAsync(remaining, cancellationToken))
            {
                StallNotes.Write(note);
            }
        }

        throw new OperationCanceledException(cancellationToken);
    }

    private static Option<string> CreateTimeoutOption()
    {
        var option = new Option<string>("--wait-timeout")
        {
            Description = "Time limit for --wait. On timeout, the command exits with code 8, but the change continues",
            DefaultValueFactory = _ => "1h",
        };
        option.Validators.Add(result => Durations.Check("--wait-timeout", result));
        return option;
    }
}
