using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary>
/// <c>worker confirm ID</c>: scrubs a worker's shards, and records the worker's current copies as complete.
/// </summary>
internal static class ConfirmCommand
{
    private const string SamplingCaveat = "Sampling is not a proof: a few missing vectors can go unnoticed";

    private static readonly Option<bool> AllowEmpty = new("--allow-empty")
    {
        Description = "Accept shards in which no replica returns a vector, because you know that they are empty",
    };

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
        var copiesRequest = new DescribeCopiesRequest { WorkerId = id };
        var listing = await CopyListing.ReadAsync(session.Admin, copiesRequest, cancellationToken);
        var workerId = ulong.Parse(id, CultureInfo.InvariantCulture);
        if (listing.Shards.IsEmpty)
        {
            var message = $"worker {workerId} holds no copies, so there is nothing to confirm";
            CommandOutput.Show(new MessageReport(message), session.IsJsonOutput);
            return ExitCode.Done;
        }

        var scrubber = new Scrubber(session.Client, options, TimeProvider.System);
        var shards = listing.Shards.Select(shard => WithoutOtherSearchOnlyCopies(shard, workerId)).ToImmutableArray();
        var scrubReport = await scrubber.RunWithProgressAsync(shards, cancellationToken);
        if (FindObstacle(scrubReport, shards, workerId, session.Get(AllowEmpty)) is { } obstacle)
        {
            var refusal = $"worker {workerId} is not confirmed: {obstacle}";
            return await ShowRefusalAsync(session, scrubReport, refusal, cancellationToken);
        }

        // A problem on this worker would have been an obstacle, so these problems are on other workers.
        foreach (var otherCopy in scrubReport.GetProblems().DistinctBy(copy => copy.WorkerId))
        {
            CommandOutput.WriteError($"warning: {otherCopy.Describe()}");
        }

        var request = BuildRequest(id, listing);
        var scrubSummary = SummarizeScrub(scrubReport, workerId, listing.Shards.Length);
        var report = options.DryRun
            ? await DryRunAsync(session, request, scrubSummary, cancellationToken)
            : await ConfirmAsync(session, request, scrubSummary, cancellationToken);
        CommandOutput.Show(report, session.IsJsonOutput);
        return ExitCode.Done;
    }

    // A scrub never compares against the copies on search-only workers. So another search-only worker that is
    // unreachable must not block the confirmation.
    private static ShardCopies WithoutOtherSearchOnlyCopies(ShardCopies shard, ulong workerId)
    {
        var filteredShard = shard.Clone();
        filteredShard.Copies.Clear();
        filteredShard.Copies.AddRange(shard.Copies.Where(copy => copy.WorkerId == workerId || !copy.SearchOnly));
        return filteredShard;
    }

    private static string? FindObstacle(
        ScrubReport report, ImmutableArray<ShardCopies> shards, ulong workerId, bool allowsEmpty)
    {
        if (report.StopReason is { } stopReason)
        {
            return stopReason;
        }

        // Any problem of this worker's copies prevents the confirmation. Another worker's copy prevents it only if that
        // copy could not be read, because the comparison is then incomplete.
        var dispensableSources = FindDispensableSources(shards).ToHashSet();
        var problem = report.GetProblems().FirstOrDefault(copy => copy.WorkerId == workerId || IsNeededButUnread(copy));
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

        bool IsNeededButUnread(CopyResult copy) =>
            copy.Failure is not null && !dispensableSources.Contains((copy.ShardId, copy.WorkerId));
    }

    private static IEnumerable<(ulong ShardId, ulong WorkerId)> FindDispensableSources(
        ImmutableArray<ShardCopies> shards) =>
        from shard in shards
        from copy in shard.Copies
        where copy.DispensableSource
        select (shard.ShardId, copy.WorkerId);

    private static async Task<ExitCode> ShowRefusalAsync(
        Session session, ScrubReport report, string refusal, CancellationToken cancellationToken)
    {
        if (!session.IsJsonOutput)
        {
            report = await RefillAdvice.PrepareAsync(report, session.Admin, cancellationToken);
        }

        CommandOutput.Show(report, session.IsJsonOutput);
        CommandOutput.WriteError(refusal);

        // After a break, this command exits with the same code as 'scrub': No, which means "a check found a problem".
        var mayHaveCrashedWorker = report.Break is not null;
        return mayHaveCrashedWorker ? ExitCode.No : ExitCode.Refused;
    }

    private static ConfirmCopiesRequest BuildRequest(string workerId, CopyListing listing) => new()
    {
        WorkerId = workerId,
        Revision = listing.Revision,
        Shards = { listing.Shards.Select(shard => new CheckedShard { ShardId = shard.ShardId, Epoch = shard.Epoch }) },
    };

    private static string SummarizeScrub(ScrubReport report, ulong workerId, int shardCount)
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
        return new MessageReport($"the copies on worker {request.WorkerId} ({response.Value.Confirmed} in total) count as complete. {scrubSummary}");
    }
}
