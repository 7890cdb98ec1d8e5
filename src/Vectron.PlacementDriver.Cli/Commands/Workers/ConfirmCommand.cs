using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// <c>worker confirm ID</c>: scrubs a worker's shards, and records the worker's current copies as complete.
/// </summary>
internal static class ConfirmCommand
{
    private const string SamplingCaveat = "Sampling is not a proof: a few missing vectors can go unnoticed";

    private static readonly Option<bool> AllowEmpty = new(CopyConfirmation.AllowEmptyOptionName)
    {
        Description = "Accept shards in which no replica returns a vector, because you know that they are empty",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerReference.CreateArgument();
        return new Command("confirm", "Scrubs a worker's shards, then marks its current copies as complete")
        {
            id, ScrubCommandLine.SearchesOption, ScrubCommandLine.RateOption,
            AllowEmpty, ChangeCommand.DryRun, Confirmation.Yes,
        }.WithAction((session, cancellationToken) => RunAsync(session, session.GetRequired(id), cancellationToken));
    }

    private static async Task<ExitCode> RunAsync(Session session, string id, CancellationToken cancellationToken)
    {
        var options = ScrubCommandLine.Read(session);
        await VersionGuard.CheckClusterAsync(session, cancellationToken);
        var copiesRequest = new DescribeCopiesRequest { WorkerId = id };
        var listing = await CopyListing.ReadAsync(session.Admin, copiesRequest, cancellationToken);
        var workerId = ulong.Parse(id, CultureInfo.InvariantCulture);
        if (listing.Shards.IsEmpty)
        {
            var message = $"worker {workerId} holds no copies, so there is nothing to confirm";
            var nothing = new ChangeReport(message) { Changed = false, WorkerId = workerId, ConfirmedCopies = 0 };
            CommandOutput.Show(nothing with { WouldChange = options.DryRun ? false : null }, session.IsJsonOutput);
            return ExitCode.Done;
        }

        var scrubber = new Scrubber(session.Client, options, TimeProvider.System);
        var confirmation = new CopyConfirmation(workerId, listing);
        var scrubReport = await scrubber.RunWithProgressAsync(confirmation.GetShardsToScrub(), cancellationToken);
        if (confirmation.FindObstacle(scrubReport, session.Get(AllowEmpty)) is { } obstacle)
        {
            var refusal = $"worker {workerId} is not confirmed: {obstacle}";
            return await ShowRefusalAsync(session, scrubReport, refusal, cancellationToken);
        }

        // A problem on this worker would have been an obstacle, so these problems are on other workers.
        foreach (var otherCopy in scrubReport.GetProblems().DistinctBy(copy => copy.WorkerId))
        {
            CommandOutput.WriteError($"warning: {otherCopy.Describe()}");
        }

        var request = confirmation.CreateRequest();
        var scrubSummary = SummarizeScrub(scrubReport, workerId, listing.Shards.Length);
        var report = options.DryRun
            ? await DryRunAsync(session, request, scrubSummary, cancellationToken)
            : await ConfirmAsync(session, request, scrubSummary, cancellationToken);
        CommandOutput.Show(report, session.IsJsonOutput);
        return ExitCode.Done;
    }

    private static async Task<ExitCode> ShowRefusalAsync(
        Session session, ScrubOutcome report, string refusal, CancellationToken cancellationToken)
    {
        // After a break, this command exits with the same code as 'scrub': No, which means "a check found a problem".
        var mayHaveCrashedWorker = report.Break is not null;
        var exitCode = mayHaveCrashedWorker ? ExitCode.No : ExitCode.Refused;
        var shown = await ScrubReport.CreateAsync(report, session.Admin, cancellationToken);
        CommandOutput.Show(shown with { GivenCode = FailureCodes.Of(exitCode) }, session.IsJsonOutput);
        CommandOutput.WriteError(refusal);
        return exitCode;
    }

    private static string SummarizeScrub(ScrubOutcome report, ulong workerId, int shardCount)
    {
        var sampledCount = report.Copies.Where(copy => copy.WorkerId == workerId).Sum(copy => (long)copy.Sampled);
        return $"Worker {workerId} has every sampled vector (vectors: {sampledCount}, shards: {shardCount}). "
            + SamplingCaveat;
    }

    private static async Task<Report> DryRunAsync(
        Session session, ConfirmCopiesRequest request, string scrubSummary, CancellationToken cancellationToken)
    {
        var dryRun = new DryRunRequest { ConfirmCopies = request };
        var response = await ChangeCommand.DryRunAsync(session, dryRun, cancellationToken);
        return DryRunReport.Of([response], [scrubSummary + "."]);
    }

    private static async Task<Report> ConfirmAsync(
        Session session, ConfirmCopiesRequest request, string scrubSummary, CancellationToken cancellationToken)
    {
        Confirmation.Require(session, $"{scrubSummary}. After you confirm, gateways will search these copies, and the driver may remove other copies.");
        var response = await session.Admin.ConfirmCopiesAsync(request, null, cancellationToken);
        var count = response.Value.Confirmed;
        var message = $"the copies on worker {request.WorkerId} ({count} in total) count as complete. {scrubSummary}";
        return new ChangeReport(message)
        {
            Changed = response.Changed,
            WorkerId = ulong.Parse(request.WorkerId, CultureInfo.InvariantCulture),
            ConfirmedCopies = count,
        };
    }
}
