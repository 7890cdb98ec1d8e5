using System.Collections.Immutable;
using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// A change that a command makes. It can be tried with <c>--dry-run</c>, asks for confirmation if it destroys something, and can be
/// waited for with <c>--wait</c> if it takes a while.
/// </summary>
internal sealed record Change
{
    /// <summary>Whether to only report what would change.</summary>
    public static Option<bool> DryRun { get; } = new("--dry-run")
    {
        Description = "Change nothing; show what would change, or why it would be refused",
    };

    /// <summary>The requests, in order. A dry run tries them instead of sending them.</summary>
    public required Func<Session, CancellationToken, Task<ImmutableArray<DryRunRequest>>> Wanted { get; init; }

    /// <summary>Carries out one request.</summary>
    public required Func<Session, DryRunRequest, CancellationToken, Task<Done>> Carry { get; init; }

    /// <summary>Says what will be destroyed, for the confirmation; returns null for nothing. Null if the change can be undone.</summary>
    public Func<Session, CancellationToken, Task<string?>>? Destroys { get; init; }

    /// <summary>Says what the operator should know first, see <see cref="Confirmation.Warn"/>; returns null for nothing.</summary>
    public Func<Session, CancellationToken, Task<string?>>? Warns { get; init; }

    /// <summary>What else a dry run reports: the risks of the change, and what could not be tried.</summary>
    public Func<Session, CancellationToken, Task<ImmutableArray<string>>>? Dangers { get; init; }

    /// <summary>Whether to try the change first and print the driver's warnings about it.</summary>
    public bool ShowsWarnings { get; init; }

    /// <summary>Whether the change continues after the response, so that it can be waited for.</summary>
    public bool TakesTime { get; init; }

    /// <summary>The message if there is nothing to do.</summary>
    public string Nothing { get; init; } = "";

    /// <summary>Wraps a single request.</summary>
    public static Func<Session, CancellationToken, Task<ImmutableArray<DryRunRequest>>> One(Func<Session, DryRunRequest> wanted) =>
        (session, _) => Task.FromResult<ImmutableArray<DryRunRequest>>([wanted(session)]);

    /// <summary>Makes a command carry out this change.</summary>
    public Command By(Command command)
    {
        command.Options.Add(DryRun);
        if (Destroys is not null || Warns is not null)
        {
            command.Options.Add(Confirmation.Yes);
        }

        if (TakesTime)
        {
            command.Options.Add(Waiting.Wait);
            command.Options.Add(Waiting.Limit);
        }

        return command.Runs(RunAsync);
    }

    /// <summary>Asks the driver to try a change without making it.</summary>
    /// <exception cref="PlacementDriverException">The change would be refused, or no node answers.</exception>
    public static async Task<DryRunResponse> TryAsync(Session session, DryRunRequest request, CancellationToken cancellationToken) =>
        (await session.Admin.DryRunAsync(
            request, new PlacementCallOptions { AttemptTimeout = session.Timeout }, cancellationToken)).Value;

    private async Task<ExitCode> RunAsync(Session session, CancellationToken cancellationToken)
    {
        if (session.Get(DryRun))
        {
            return Show(session, await TryAsync(session, cancellationToken), ExitCode.Done);
        }

        if (Destroys is not null && await Destroys(session, cancellationToken) is { } cost)
        {
            Confirmation.Require(session, cost);
        }

        if (Warns is not null && await Warns(session, cancellationToken) is { } risk)
        {
            Confirmation.Warn(session, risk + ".", asks: true);
        }

        var messages = new List<string>();
        foreach (var request in await Wanted(session, cancellationToken))
        {
            if (ShowsWarnings)
            {
                await ShowWarningsAsync(session, request, cancellationToken);
            }

            var done = await Carry(session, request, cancellationToken);
            if (done is { Left: null, Poll: null } || !session.Get(Waiting.Wait))
            {
                messages.Add(done.Message);
            }
            else if (await Waiting.UntilNothingIsLeftAsync(session, done, cancellationToken) is var end && end.Code != ExitCode.Done)
            {
                return Show(session, new MessageReport(end.Message), end.Code);
            }
            else
            {
                messages.Add(end.Message);
            }
        }

        return Show(session, new MessageReport(messages.Count == 0 ? Nothing : string.Join("; ", messages)), ExitCode.Done);
    }

    private async Task<DryRunReport> TryAsync(Session session, CancellationToken cancellationToken)
    {
        var answers = new List<DryRunResponse>();
        foreach (var request in await Wanted(session, cancellationToken))
        {
            answers.Add(await TryAsync(session, request, cancellationToken));
        }

        return DryRunReport.Of(answers, Dangers is null ? [] : await Dangers(session, cancellationToken));
    }

    // The responses of PlacementService have no field for warnings, so a dry run provides them.
    private static async Task ShowWarningsAsync(Session session, DryRunRequest request, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var warning in (await TryAsync(session, new DryRunRequest(request) { SkipPlan = true }, cancellationToken)).Warnings)
            {
                CommandOutput.Complain($"warning: {warning}");
            }
        }
        catch (PlacementDriverException refused) when (refused.StatusCode is not (StatusCode.Unavailable or StatusCode.DeadlineExceeded))
        {
            // The real call reports a refusal itself, and may succeed: a gateway may create collections but not make dry runs.
        }
    }

    private static ExitCode Show(Session session, Report report, ExitCode code)
    {
        CommandOutput.Show(report, session.Json);
        return code;
    }

    /// <summary>What was done.</summary>
    /// <param name="Message">For people.</param>
    /// <param name="Of">What is counted while the change continues.</param>
    /// <param name="Left">Counts what is left in a cluster state that includes the change; null if the change is complete at once.</param>
    /// <param name="AtLast">The message when nothing is left.</param>
    internal sealed record Done(string Message, string Of = "", Func<ClusterPicture, int>? Left = null, string AtLast = "")
    {
        /// <summary>Waits by asking the driver, in place of <see cref="Left"/>. Gets a function to report how much is left.</summary>
        public Func<Action<int>, CancellationToken, Task<(ExitCode Code, string Message)>>? Poll { get; init; }

        /// <summary>Whether more will follow although nothing is left now; null if nothing can. Checked again on each update.</summary>
        public Func<CancellationToken, Task<bool>>? WillGoOn { get; init; }

        /// <summary>Says why the rest will never finish, judging by a cluster state; returns null while the change continues.</summary>
        public Func<ClusterPicture, string?>? Ended { get; init; }

        /// <summary>Asks the driver why the change makes no progress; null if it cannot say.</summary>
        public Func<CancellationToken, Task<IEnumerable<string>>>? WaitsFor { get; init; }
    }
}
