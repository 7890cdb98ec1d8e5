using System.Collections.Immutable;
using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Describes a command that changes the cluster. This class adds the options that such commands share:
/// <c>--dry-run</c>, <c>--yes</c> for destructive or risky changes, and <c>--wait</c> for long-running changes.
/// </summary>
internal sealed partial record ChangeCommand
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

    /// <summary>
    /// Returns a result if the cluster is already as asked, so that no request is sent; otherwise null.
    /// </summary>
    public Func<Session, CancellationToken, Task<Result?>>? FindDoneResult { get; init; }

    /// <summary>
    /// Creates a function that says why the driver would refuse the change for now. With <c>--wait</c>, the change is
    /// made once that function returns null.
    /// </summary>
    public Func<Session, Func<CancellationToken, Task<string?>>>? CreateObstacleFinder { get; init; }

    /// <summary>Describes the value that the change overwrites, as "name: old -> new"; null for none.</summary>
    public Func<Session, CancellationToken, Task<string?>>? DescribeReplacedValue { get; init; }

    /// <summary>Returns notes that only <c>--dry-run</c> shows, such as steps that could not be simulated.</summary>
    public Func<Session, CancellationToken, Task<ImmutableArray<string>>>? GetDryRunNotes { get; init; }

    /// <summary>A sentence for a dry run that is not among the dangers, which scripts expect to be empty.</summary>
    public Func<Session, CancellationToken, Task<string?>>? GetDryRunReminder { get; init; }

    /// <summary>
    /// Whether each real request is preceded by a dry run, whose warnings are printed. They need no confirmation.
    /// </summary>
    public bool DryRunsFirstForWarnings { get; init; }

    /// <summary>
    /// Whether the change continues after the driver has responded, or may have to wait. It then accepts <c>--wait</c>.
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
        var requests = await BuildRequests(session, cancellationToken);
        try
        {
            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            if (await ShowIfDoneAsync(session, requests, cancellationToken) is { } exitCode)
            {
                return exitCode;
            }

            return session.Get(DryRun)
                ? await SimulateAsync(session, cancellationToken)
                : await ChangeAsync(session, cancellationToken);
        }
        catch (PlacementDriverException refusal)
            when (refusal.StatusCode is StatusCode.AlreadyExists or StatusCode.NotFound)
        {
            // Somebody else may have made the same change meanwhile.
            if (await ShowIfDoneAsync(session, requests, cancellationToken) is { } exitCode)
            {
                return exitCode;
            }

            throw;
        }
    }

    private async Task<ExitCode?> ShowIfDoneAsync(
        Session session, ImmutableArray<DryRunRequest> requests, CancellationToken cancellationToken)
    {
        if (FindDoneResult is null || await FindDoneResult(session, cancellationToken) is not { } result)
        {
            return null;
        }

        if (session.Get(DryRun))
        {
            return Show(session, ExitCode.Done, DryRunReport.Of(responses: [], dangers: []));
        }

        var (code, message) = await WaitIfAskedAsync(session, result, waited: TimeSpan.Zero, cancellationToken);
        var report = new ChangeReport(message) { Changed = false, HasSeenWork = result.HasSeenWork() };
        return Show(session, code, report.With(requests.Single()));
    }

    private async Task<ExitCode> SimulateAsync(Session session, CancellationToken cancellationToken)
    {
        var report = await BuildDryRunReportAsync(session, cancellationToken);
        if (await AskAsync(FindObjection, session, cancellationToken) is { } objection)
        {
            var objected = report with { Sentences = [objection], Workers = 0, WouldChange = false };
            return Show(session, ExitCode.No, objected);
        }

        var replaced = await AskAsync(DescribeReplacedValue, session, cancellationToken);
        var reminder = await AskAsync(GetDryRunReminder, session, cancellationToken);
        var sentences = report.Sentences.AddRange(new[] { replaced, reminder }.OfType<string>());
        return Show(session, ExitCode.Done, report with { Sentences = sentences });
    }

    private async Task<ExitCode> ChangeAsync(Session session, CancellationToken cancellationToken)
    {
        var start = TimeProvider.System.GetTimestamp();
        if (await WaitForObstaclesAsync(session, cancellationToken) is { } obstacle)
        {
            var message = $"the time is up, and nothing was changed: {obstacle}";
            return Show(session, ExitCode.WaitTimedOut, new ChangeReport(message) { Changed = false });
        }

        var waited = TimeProvider.System.GetElapsedTime(start);
        await ConfirmAsync(session, cancellationToken);
        if (await AskAsync(FindObjection, session, cancellationToken) is { } objection)
        {
            return Show(session, ExitCode.No, new ChangeReport(objection) { Changed = false });
        }

        var replaced = await AskAsync(DescribeReplacedValue, session, cancellationToken);
        var (code, report) = await ExecuteAllAsync(session, waited, cancellationToken);
        return Show(session, code, report with { Note = replaced });
    }

    private async Task<string?> WaitForObstaclesAsync(Session session, CancellationToken cancellationToken)
    {
        if (CreateObstacleFinder is null || !session.Get(ChangeWaiter.WaitOption))
        {
            return null;
        }

        var limit = session.GetDuration(ChangeWaiter.TimeoutOption);
        return await ObstacleWait.RunAsync(CreateObstacleFinder(session), limit, cancellationToken);
    }

    private static ExitCode Show(Session session, ExitCode code, Report report)
    {
        CommandOutput.Show(report with { GivenCode = FailureCodes.Of(code) }, session.IsJsonOutput);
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

    private async Task<(ExitCode Code, ChangeReport Report)> ExecuteAllAsync(
        Session session, TimeSpan waited, CancellationToken cancellationToken)
    {
        var report = new ChangeReport(NoChangeMessage) { Changed = false };
        var messages = new List<string>();
        foreach (var request in await BuildRequests(session, cancellationToken))
        {
            if (DryRunsFirstForWarnings)
            {
                await DryRunAndShowWarningsAsync(session, request, cancellationToken);
            }

            var result = await Execute(session, request, cancellationToken);

            // One change makes this true. Otherwise one unknown answer makes it null.
            report = result.AddFields(report.With(request)) with { Changed = report.Changed | result.Changed };
            var (code, message) = await WaitIfAskedAsync(session, result, waited, cancellationToken);
            if (code != ExitCode.Done)
            {
                return (code, report with { Message = message, HasSeenWork = result.HasSeenWork() });
            }

            // A request that changes nothing may still wait for work that began earlier.
            report = report with { HasSeenWork = report.HasSeenWork || result.HasSeenWork() };
            messages.Add(message);
            report = report with { Message = string.Join("; ", messages) };
        }

        return (ExitCode.Done, report);
    }

    private static async Task<(ExitCode Code, string Message)> WaitIfAskedAsync(
        Session session, Result result, TimeSpan waited, CancellationToken cancellationToken)
    {
        if (!result.CanWait || !session.Get(ChangeWaiter.WaitOption))
        {
            return (ExitCode.Done, result.Message);
        }

        var limit = session.GetDuration(ChangeWaiter.TimeoutOption) - waited;
        return await ChangeWaiter.WaitForCompletionAsync(session, result, limit, cancellationToken);
    }
}
