using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// <c>worker confirm ID</c>: scrubs a worker's shards, and marks the worker's current copies as complete.
/// </summary>
internal static class ConfirmCommand
{
    private const string SamplingCaveat = "Sampling is not a proof: a few missing vectors can go unnoticed";

    private static readonly Option<bool> AllowEmpty = new("--allow-empty") { Description = "Accept shards in which no replica returns a vector, because you know that they are empty" };

    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var id = WorkerReference.CreateArgument();
        return new Command("confirm", "Scrubs a worker's shards, then marks its current copies as complete")
        {
            id, ScrubOptions.SearchesOption, ScrubOptions.RateOption, AllowEmpty, ChangeCommand.DryRun, Confirmation.Yes,
        }.WithAction((session, cancellationToken) => RunAsync(session, session.GetRequired(id), cancellationToken));
    }

    private static async Task<ExitCode> RunAsync(Session session, string id, CancellationToken cancellationToken)
    {
        var options = ScrubOptions.Of(session);
        var listing = await CopyListing.ReadAsync(session.Admin, new DescribeCopiesRequest { WorkerId = id }, cancellationToken);
        var workerId = ulong.Parse(id, CultureInfo.InvariantCulture);
        if (listing.Shards.IsEmpty)
        {
            CommandOutput.Show(new MessageReport($"worker {workerId} holds no copies, so there is nothing to confirm"), session.IsJsonOutput);
            return ExitCode.Done;
        }

        var scrubReport = await new Scrubber(session.Client, options, TimeProvider.System)
            .RunWithProgressAsync(ExcludeOtherSearchOnlyCopies(listing, workerId), cancellationToken);
        if (FindObstacle(scrubReport, workerId, session.Get(AllowEmpty)) is { } obstacle)
        {
            if (!session.IsJsonOutput)
            {
                scrubReport = await RefillAdvice.PrepareAsync(scrubReport, session.Admin, cancellationToken);
            }

            CommandOutput.Show(scrubReport, session.IsJsonOutput);
            CommandOutput.WriteError($"worker {workerId} is not confirmed: {obstacle}");

            // Break is set if a connection broke during a search, which stopped the scrub.
            return scrubReport.Break is null ? ExitCode.Refused : ExitCode.No;
        }

        foreach (var otherCopy in scrubReport.GetProblems().DistinctBy(copy => copy.WorkerId))
        {
            CommandOutput.WriteError($"warning: {otherCopy.Describe()}");
        }

        var request = new ConfirmCopiesRequest
        {
            WorkerId = id,
            Revision = listing.Revision,
            Shards = { listing.Shards.Select(shard => new CheckedShard { ShardId = shard.ShardId, Epoch = shard.Epoch }) },
        };
        var sampledCount = scrubReport.Copies.Where(copy => copy.WorkerId == workerId).Sum(copy => (long)copy.Sampled);
        var scrubSummary = $"Worker {workerId} has every sampled vector (vectors: {sampledCount}, shards: {listing.Shards.Length}). {SamplingCaveat}";
        CommandOutput.Show(
            options.DryRun
                ? DryRunReport.Of([await ChangeCommand.DryRunAsync(session, new DryRunRequest { ConfirmCopies = request }, cancellationToken)], [scrubSummary + "."])
                : await ConfirmAsync(session, request, scrubSummary, cancellationToken),
            session.IsJsonOutput);
        return ExitCode.Done;
    }

    private static string? FindObstacle(ScrubReport report, ulong workerId, bool allowsEmpty)
    {
        if (report.StopReason is { } stopReason)
        {
            return stopReason;
        }

        // Any problem of this worker's copies prevents the confirmation. Another worker's copy prevents it only if that
        // copy could not be read, because the comparison is then incomplete.
        var problem = report.GetProblems()
            .FirstOrDefault(copy => copy.Failure is not null || copy.WorkerId == workerId);
        if (problem is not null)
        {
            return problem.Describe();
        }

        if (allowsEmpty || report.EmptyShardIds.IsEmpty)
        {
            return null;
        }

        return $"the sample is empty in {report.DescribeEmptyShards()}, which may have been written to. "
            + $"If no vectors are expected there, add {AllowEmpty.Name}";
    }

    private static async Task<Report> ConfirmAsync(Session session, ConfirmCopiesRequest request, string scrubSummary, CancellationToken cancellationToken)
    {
        Confirmation.Require(session, $"{scrubSummary}. After you confirm, gateways will search these copies, and the driver may remove other copies.");
        var response = await session.Admin.ConfirmCopiesAsync(request, null, cancellationToken);
        return new MessageReport($"the copies on worker {request.WorkerId} ({response.Value.Confirmed} in total) count as complete. {scrubSummary}");
    }

    // Leaves out copies on search-only workers, except on the worker being confirmed. A scrub never compares against
    // those copies, so an unreachable search-only worker must not block the confirmation.
    private static ImmutableArray<ShardCopies> ExcludeOtherSearchOnlyCopies(CopyListing listing, ulong workerId) =>
    [
        .. listing.Shards.Select(shard =>
        {
            var filteredShard = shard.Clone();
            filteredShard.Copies.Clear();
            filteredShard.Copies.AddRange(shard.Copies.Where(copy => !copy.SearchOnly || copy.WorkerId == workerId));
            return filteredShard;
        }),
    ];
}
