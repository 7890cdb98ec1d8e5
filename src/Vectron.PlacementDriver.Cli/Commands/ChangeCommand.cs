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
/// Describes a command that changes the cluster. This class adds the options that such commands share:
/// <c>--dry-run</c>, <c>--yes</c> for destructive or risky changes, and <c>--wait</c> for long-running changes.
/// </summary>
internal sealed record ChangeCommand
{
    /// <summary>Whether to only report what would change.</summary>
    public static Option<bool> DryRun { get; } = new("--dry-run")
    {
        Description = "Change nothing; show what would change, or why it would be refused",
    };

    /// <summary>
    /// Builds the requests, in order. Each request is wrapped in a <see cref="DryRunRequest"/>, so that it can be
    /// either simulated (<c>--dry-run</c>) or passed to <see cref="Execute"/>.
    /// </summary>
    public required Func<Session, CancellationToken, Task<ImmutableArray<DryRunRequest>>> BuildRequests { get; init; }

    /// <summary>Executes one request.</summary>
    public required Func<Session, DryRunRequest, CancellationToken, Task<Result>> Execute { get; init; }

    /// <summary>
    /// Describes what the change destroys, or returns null for nothing. The operator must confirm the description, so a
    /// script fails without <c>--yes</c>. Leave this unset if the change can be undone.
    /// </summary>
    public Func<Session, CancellationToken, Task<string?>>? DescribeIrreversibleEffects { get; init; }

    /// <summary>
    /// Describes what may go wrong, or returns null for nothing. The operator must confirm the risk. It is also
    /// printed after <c>--yes</c>, and in a dry run.
    /// </summary>
    public Func<Session, CancellationToken, Task<string?>>? DescribeRisk { get; init; }

    /// <summary>
    /// Returns why the change must not be made, or null if it may. The command and its dry run then exit with 7.
    /// </summary>
    public Func<Session, CancellationToken, Task<string?>>? FindObjection { get; init; }

    /// <summary>Describes the value that the change overwrites, as "name: old -> new"; null for none.</summary>
    public Func<Session, CancellationToken, Task<string?>>? DescribeReplacedValue { get; init; }

    /// <summary>Adds what the command line knows to the driver's refusal, or returns null to leave it alone.</summary>
    public Func<Session, PlacementDriverException, string?>? ExplainRefusal { get; init; }

    /// <summary>Returns notes that only <c>--dry-run</c> shows, such as steps that could not be simulated.</summary>
    public Func<Session, CancellationToken, Task<ImmutableArray<string>>>? GetDryRunNotes { get; init; }

    /// <summary>A sentence for every dry run. It is not among the dangers, which scripts expect to be empty.</summary>
    public string? DryRunReminder { get; init; }

    /// <summary>
    /// Whether each real request is preceded by a dry run, whose warnings are printed. They need no confirmation.
    /// </summary>
    public bool DryRunsFirstForWarnings { get; init; }

    /// <summary>
    /// Whether the change continues after the driver has responded. If so, the command accepts <c>--wait</c>.
    /// </summary>
    public bool IsLongRunning { get; init; }

    /// <summary>The command's own options that have no effect without <c>--wait</c>.</summary>
    public IReadOnlyList<Option> WaitOptions { get; init; } = [];

    /// <summary>The message to print if there is nothing to do.</summary>
    public string NoChangeMessage { get; init; } = "";

    /// <summary>Creates a <see cref="BuildRequests"/> function for a change that has only one request.</summary>
    public static Func<Session, CancellationToken, Task<ImmutableArray<DryRunRequest>>> SingleRequest(
        Func<Session, DryRunRequest> buildRequest) =>
        (session, _) => Task.FromResult<ImmutableArray<DryRunRequest>>([buildRequest(session)]);

    /// <summary>Adds the shared options to a command, and makes the command execute this change.</summary>
    public Command AttachTo(Command command)
    {
        command.Options.Add(DryRun);
        if (DescribeIrreversibleEffects is not null || DescribeRisk is not null)
        {
            command.Options.Add(Confirmation.Yes);
        }

        if (IsLongRunning)
        {
            command.Options.Add(ChangeWaiter.WaitOption);
            command.Options.Add(ChangeWaiter.TimeoutOption);
        }

        return command.WithAction(RunAsync);
    }

    /// <summary>Asks the driver for a dry run of one request.</summary>
    /// <exception cref="PlacementDriverException">The change would be refused, or no node answers.</exception>
    public static async Task<DryRunResponse> DryRunAsync(
        Session session, DryRunRequest request, CancellationToken cancellationToken)
    {
        var callOptions = new PlacementCallOptions { AttemptTimeout = session.Timeout };
        var response = await session.Admin.DryRunAsync(request, callOptions, cancellationToken);
        return response.Value;
    }

    /// <summary>Prints the driver's warnings. That takes a dry run, as most responses have no field for them.</summary>
    public static async Task DryRunAndShowWarningsAsync(
        Session session, DryRunRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var requestWithoutPlan = new DryRunRequest(request) { SkipPlan = true };
            var response = await DryRunAsync(session, requestWithoutPlan, cancellationToken);
            foreach (var warning in response.Warnings)
            {
                CommandOutput.WriteError($"warning: {warning}");
            }
        }
        catch (PlacementDriverException timeout) when (timeout.StatusCode == StatusCode.DeadlineExceeded)
        {
            CommandOutput.WriteError("warning: the check for risks timed out, so the change is sent unchecked; "
                + "run 'vectron-pd doctor' afterwards");
        }
        catch (PlacementDriverException outage) when (outage.StatusCode == StatusCode.Unavailable)
        {
            // No node serves, so the real call would only wait for a second timeout.
            throw;
        }
        catch (PlacementDriverException)
        {
            // Ignore the refusal, because the real call reports its own errors. That call may even succeed: a gateway
            // is allowed to create collections, but not to request dry runs.
        }
    }

    private async Task<ExitCode> RunAsync(Session session, CancellationToken cancellationToken)
    {
        if (IsLongRunning && !session.Get(ChangeWaiter.WaitOption))
        {
            ChangeWaiter.WarnOfIgnoredOptions(session, WaitOptions);
        }

        // Building the requests checks the command line, whose mistakes are reported even if no node answers.
        await BuildRequests(session, cancellationToken);
        try
        {
            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            return session.Get(DryRun)
                ? await SimulateAsync(session, cancellationToken)
                : await ChangeAsync(session, cancellationToken);
        }
        catch (PlacementDriverException refusal) when (ExplainRefusal?.Invoke(session, refusal) is { } explanation)
        {
            throw new RefusedException(explanation);
        }
    }

    private async Task<ExitCode> SimulateAsync(Session session, CancellationToken cancellationToken)
    {
        var report = await BuildDryRunReportAsync(session, cancellationToken);
        if (await AskAsync(FindObjection, session, cancellationToken) is { } objection)
        {
            CommandOutput.Show(report with { Sentences = [objection], Workers = 0 }, session.IsJsonOutput);
            return ExitCode.No;
        }

        var replaced = await AskAsync(DescribeReplacedValue, session, cancellationToken);
        var sentences = report.Sentences.AddRange(new[] { replaced, DryRunReminder }.OfType<string>());
        CommandOutput.Show(report with { Sentences = sentences }, session.IsJsonOutput);
        return ExitCode.Done;
    }

    private async Task<ExitCode> ChangeAsync(Session session, CancellationToken cancellationToken)
    {
        await ConfirmAsync(session, cancellationToken);
        if (await AskAsync(FindObjection, session, cancellationToken) is { } objection)
        {
            CommandOutput.Show(new MessageReport(objection), session.IsJsonOutput);
            return ExitCode.No;
        }

        var replaced = await AskAsync(DescribeReplacedValue, session, cancellationToken);
        var (code, message) = await ExecuteAllAsync(session, cancellationToken);
        CommandOutput.Show(new MessageReport(message) { Note = replaced }, session.IsJsonOutput);
        return code;
    }

    private async Task<DryRunReport> BuildDryRunReportAsync(Session session, CancellationToken cancellationToken)
    {
        var responses = new List<DryRunResponse>();
        foreach (var request in await BuildRequests(session, cancellationToken))
        {
            responses.Add(await DryRunAsync(session, request, cancellationToken));
        }

        var risk = await AskAsync(DescribeRisk, session, cancellationToken);
        if (risk is not null)
        {
            var isInDriverNotes = responses.Any(response => response.Notes.Contains(risk));
            if (!isInDriverNotes)
            {
                Confirmation.Warn(session, risk + ".", shouldPrompt: false);
            }
        }

        var extraNotes = GetDryRunNotes is null ? [] : await GetDryRunNotes(session, cancellationToken);
        return DryRunReport.Of(responses, extraNotes);
    }

    private static async Task<string?> AskAsync(
        Func<Session, CancellationToken, Task<string?>>? describe, Session session, CancellationToken token) =>
        describe is null ? null : await describe(session, token);

    // Throws NotConfirmedException if the operator does not agree.
    private async Task ConfirmAsync(Session session, CancellationToken cancellationToken)
    {
        if (await AskAsync(DescribeIrreversibleEffects, session, cancellationToken) is { } effects)
        {
            Confirmation.Require(session, effects);
        }

        var risk = await AskAsync(DescribeRisk, session, cancellationToken);
        if (risk is not null)
        {
            Confirmation.Warn(session, risk + ".", shouldPrompt: true);
        }
    }

    private async Task<(ExitCode Code, string Message)> ExecuteAllAsync(
        Session session, CancellationToken cancellationToken)
    {
        var messages = new List<string>();
        foreach (var request in await BuildRequests(session, cancellationToken))
        {
            var outcome = await ExecuteOneAsync(session, request, cancellationToken);
            if (outcome.Code != ExitCode.Done)
            {
                return outcome;
            }

            messages.Add(outcome.Message);
        }

        var summary = messages.Count == 0 ? NoChangeMessage : string.Join("; ", messages);
        return (ExitCode.Done, summary);
    }

    private async Task<(ExitCode Code, string Message)> ExecuteOneAsync(
        Session session, DryRunRequest request, CancellationToken cancellationToken)
    {
        if (DryRunsFirstForWarnings)
        {
            await DryRunAndShowWarningsAsync(session, request, cancellationToken);
        }

        var result = await Execute(session, request, cancellationToken);
        if (result.CanWait && session.Get(ChangeWaiter.WaitOption))
        {
            return await ChangeWaiter.WaitForCompletionAsync(session, result, cancellationToken);
        }

        return (ExitCode.Done, result.Message);
    }

    /// <summary>The result of executing one request, and how to wait for the change to finish.</summary>
    /// <remarks>
    /// A change has at most one way to wait. Either it sets <see cref="Poll"/>, which does the whole wait. Or it sets
    /// <see cref="CountRemaining"/>, and <see cref="ChangeWaiter"/> watches the cluster. Only that watch uses
    /// <see cref="FinalMessage"/> and the other functions.
    /// </remarks>
    /// <param name="Message">The message to print if the command does not wait, or stops waiting early.</param>
    /// <param name="ProgressLabel">The label of the progress display, for example "replicas on worker 3".</param>
    /// <param name="CountRemaining">Counts the remaining items in a cluster state.</param>
    /// <param name="FinalMessage">The message to print when no items remain.</param>
    internal sealed record Result(
        string Message,
        string ProgressLabel = "",
        Func<ClusterPicture, int>? CountRemaining = null,
        string FinalMessage = "")
    {
        /// <summary>
        /// Decides how the wait ends, if a count of 0 does not prove that the goal is reached. It gets each cluster
        /// state, and returns null to keep waiting.
        /// </summary>
        public Func<ClusterPicture, CancellationToken, Task<(ExitCode Code, string Message)?>>? CheckGoal { get; init; }

        /// <summary>
        /// Checks a cluster state and returns the reason why the change was aborted; null if it was not aborted.
        /// </summary>
        public Func<ClusterPicture, string?>? FindAbortReason { get; init; }

        /// <summary>Says why the change makes no progress. A <see cref="Poll"/> must update it itself.</summary>
        public StallReporter? StallReporter { get; init; }

        /// <summary>Whether the change needs many moves, so that the wait shows the driver's estimate.</summary>
        public bool ShowsEstimate { get; init; }

        /// <summary>
        /// Polls the driver until the change is complete. Its first argument receives the number of remaining items.
        /// </summary>
        public Func<Action<int>, CancellationToken, Task<(ExitCode Code, string Message)>>? Poll { get; init; }

        /// <summary>Whether there is anything for <c>--wait</c> to do.</summary>
        public bool CanWait => CountRemaining is not null || Poll is not null;
    }
}
