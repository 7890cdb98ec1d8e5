using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Waits;

/// <summary>Asks the driver about a goal until its verdict is final, and turns that into an exit code.</summary>
/// <param name="ask">Asks the driver, about a goal or about all moves.</param>
/// <param name="goal">The goal.</param>
/// <param name="time">The clock.</param>
internal sealed class GoalWait(
    Func<Goal?, CancellationToken, Task<GetProgressResponse>> ask, Goal goal, TimeProvider time)
{
    // The pause is a multiple of the answer's time, so that a wait takes only a small share of a busy node.
    private const int PausePerAnswerTime = 9;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    private GetProgressResponse last = new() { Goal = goal };
    private long verdictSinceTimestamp;
    private bool hasSeenWork;

    /// <summary>Creates a wait that asks the session's driver.</summary>
    public GoalWait(Session session, Goal goal)
        : this((asked, token) => AskAsync(session, asked, token), goal, TimeProvider.System)
    {
    }

    /// <summary>The start of the message if the goal needs the operator. The driver's reason follows.</summary>
    public string ObstaclePrefix { get; init; } = "";

    /// <summary>Replaces the final message if nothing was ever left to do.</summary>
    public string? IdleMessage { get; init; }

    /// <summary>Whether the goal needs many moves, so that the wait shows the driver's estimate.</summary>
    public bool ShowsEstimate { get; init; }

    /// <summary>Asks the driver once.</summary>
    public static async Task<GetProgressResponse> AskAsync(Session session, Goal? goal, CancellationToken token)
    {
        var answer = await session.Admin.GetProgressAsync(new GetProgressRequest { Goal = goal }, null, token);
        return answer.Value;
    }

    /// <summary>Adds this wait to a command's result. Without a stall reporter, it shows the driver's reason.</summary>
    public ChangeCommand.Result AddTo(ChangeCommand.Result result)
    {
        var stallReporter = result.StallReporter
            ?? new(_ => Task.FromResult<IEnumerable<string>>(last.Reason.Length > 0 ? [last.Reason] : []), time);
        return result with
        {
            StallReporter = stallReporter,
            HasSeenWork = () => hasSeenWork,
            Poll = (report, token) => PollAsync(result.FinalMessage, stallReporter, report, token),
        };
    }

    /// <summary>Asks once, and returns how the wait ends; null if it goes on.</summary>
    public async Task<(ExitCode Code, string Message)?> CheckAsync(
        string finalMessage, Action<int> reportRemaining, CancellationToken cancellationToken)
    {
        var previousVerdict = last.Verdict;
        try
        {
            last = await ask(last.Goal, cancellationToken);
        }
        catch (PlacementDriverException failure) when (IsTemporary(failure))
        {
            return null;
        }

        reportRemaining(last.Remaining);
        hasSeenWork |= last.Remaining > 0;
        if (last.Verdict != previousVerdict)
        {
            verdictSinceTimestamp = time.GetTimestamp();
        }

        if (time.GetElapsedTime(verdictSinceTimestamp).TotalMilliseconds < last.ConfirmMs)
        {
            return null;
        }

        return last.Verdict switch
        {
            GoalVerdict.Reached => (ExitCode.Done, hasSeenWork ? finalMessage : IdleMessage ?? finalMessage),
            GoalVerdict.Withdrawn => (ExitCode.Refused, last.Reason),
            GoalVerdict.NeedsOperator => (ExitCode.No, ObstaclePrefix + last.Reason),
            _ => null,
        };
    }

    /// <summary>Whether a wait outlasts this failure, as it does an election.</summary>
    public static bool IsTemporary(PlacementDriverException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.ResourceExhausted;

    private async Task<(ExitCode Code, string Message)> PollAsync(
        string finalMessage, StallReporter stallReporter, Action<int> reportRemaining, CancellationToken token)
    {
        var estimateReporter = new EstimateReporter(fetchToken => ask(null, fetchToken), Terminal.IsWatched, time);
        while (true)
        {
            var start = time.GetTimestamp();
            if (await CheckAsync(finalMessage, reportRemaining, token) is { } outcome)
            {
                return outcome;
            }

            var pauseTicks = time.GetElapsedTime(start).Ticks * PausePerAnswerTime;
            foreach (var note in await stallReporter.UpdateAsync(last.Remaining, token))
            {
                StallReporter.Write(note);
            }

            if (ShowsEstimate && await estimateReporter.UpdateAsync(token) is { } estimate)
            {
                StallReporter.Write(estimate);
            }

            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(pauseTicks, MinPause.Ticks, MaxPause.Ticks)), time, token);
        }
    }
}
