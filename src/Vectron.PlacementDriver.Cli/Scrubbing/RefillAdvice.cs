using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Tells the operator how to repair replicas that disagree. The repair is a refill: the operator replaces the store of
/// one worker, the target, with the store of another, the donor. A scrub cannot tell a lost insert from a missed
/// delete, so the advice covers both. It never suggests writing or deleting the ids again, because that damages workers
/// that lack the changes in docs/vectron-workers.md.
/// </summary>
internal static class RefillAdvice
{
    private const int MaxLinesOfAKind = 10;

    /// <summary>
    /// Adds the shards of each possible target to the report. <see cref="Describe"/> needs these shards to name a
    /// donor.
    /// </summary>
    public static async Task<ScrubReport> PrepareAsync(
        ScrubReport report, PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var targetIds = new RefillPlan(report, assumesDeletes: false).TargetIds
            .Union(new RefillPlan(report, assumesDeletes: true).TargetIds);
        var shardsByWorker = new Dictionary<ulong, ImmutableArray<ShardCopies>>();
        try
        {
            foreach (var id in targetIds)
            {
                var request = new DescribeCopiesRequest { WorkerId = Display.Format(id) };
                shardsByWorker[id] = await CopyListing.ReadUnlessGoneAsync(admin, request, cancellationToken);
            }
        }
        catch (PlacementDriverException)
        {
            // The findings are still worth showing. The advice asks for another scrub of the remaining workers.
        }

        return report with { ShardsByWorker = shardsByWorker };
    }

    /// <summary>Returns the lines of the advice; none if the replicas agree.</summary>
    public static List<string> Describe(ScrubReport report)
    {
        if (report.Disputes.IsEmpty)
        {
            return [];
        }

        return
        [
            .. DescribeOutvotedValues(report),
            .. DescribeRepairs(report),
            .. DescribeEmptyCopies(report),
            .. DescribeTies(report),
            .. DescribeLosses(report),
            "docs/scrub.md has the steps and their risks. After a refill, run 'vectron-pd worker confirm ID'.",
        ];
    }

    private static List<string> DescribeOutvotedValues(ScrubReport report) => DescribeEachKind(
        report.Disputes.Where(dispute => !dispute.OutvotedIds.IsEmpty),
        dispute => $"The other replicas outvote values of {FormatWorkers(dispute.OutvotedIds)}");

    private static List<string> DescribeRepairs(ScrubReport report)
    {
        var stepsIfExisting = DescribeSteps(new RefillPlan(report, assumesDeletes: false));
        var questions = DescribeEachKind(
            report.Disputes.Where(dispute => dispute.MayBeDeleted),
            dispute => $"Ids held by {FormatWorkers(dispute.HolderIds)} "
                + $"are absent from {FormatWorkers(dispute.LackingIds)}");
        if (questions.Count == 0)
        {
            return [.. stepsIfExisting.Select(step => char.ToUpperInvariant(step[0]) + step[1..])];
        }

        var stepsIfDeleted = DescribeSteps(new RefillPlan(report, assumesDeletes: true));
        return
        [
            .. questions,
            "A scrub cannot tell a lost insert from a missed delete. Check the ids, which --output json lists.",
            .. stepsIfExisting.Select(step => $"If they should exist, as always with inserts only, {step}"),
            .. stepsIfDeleted.Select(step => $"If they were deleted, {step}"),
            "If only some were deleted, a donor must match your source in every shard. If none does, "
                + "load a new collection.",
        ];
    }

    private static IEnumerable<string> DescribeSteps(RefillPlan plan) => plan.TargetIds
        .GroupBy(plan.FindDonor)
        .Select(targets => DescribeStep(FormatWorkers([.. targets]), targets.Key.Outlook, targets.Key.DonorId));

    private static string DescribeStep(string targets, RefillOutlook outlook, ulong donorId) => outlook switch
    {
        RefillOutlook.Possible => $"refill {targets} from worker {donorId}.",
        RefillOutlook.NotCompared =>
            $"find a donor for {targets} first: run 'vectron-pd scrub --all' while every replica answers.",
        RefillOutlook.Tied => $"refill {targets} only from a donor whose values match your source.",
        _ => $"load a new collection from your source: no donor is right in every shard of {targets}.",
    };

    // An empty copy is never named as a donor, because a lost store looks the same as an emptied shard.
    private static List<string> DescribeEmptyCopies(ScrubReport report)
    {
        var lines = DescribeEachKind(
            report.Disputes.Where(dispute => dispute.MayBeEmptied),
            dispute => $"Before a refill from {FormatWorkers(dispute.HolderIds)}, "
                + "check the ids that the empty copies lack");
        if (lines.Count > 0)
        {
            lines.Add("If all vectors of such a shard were deleted, that refill would bring them back. Then refill "
                + "the holder from a worker that matches your source in every shard, or load a new collection.");
        }

        return lines;
    }

    private static List<string> DescribeTies(ScrubReport report)
    {
        var lines = DescribeEachKind(
            report.Disputes.Where(dispute => !dispute.TiedIds.IsEmpty),
            dispute => $"The vote is tied between different values of {FormatWorkers(dispute.TiedIds)}");
        if (lines.Count > 0)
        {
            lines.Add("In a tie, the donor must match your source in every shard of the target. If none does, "
                + "load a new collection.");
        }

        return lines;
    }

    // Warns about donors that lack vectors which the target holds. A refill would lose those vectors, because it
    // replaces all of the target's copies, including the good ones.
    private static IEnumerable<string> DescribeLosses(ScrubReport report)
    {
        // A possible target has a marked copy, or a copy with missing, stale or differing vectors (its Examples).
        var targetIds = report.Copies.Where(copy => copy.Marked || !copy.Examples.IsEmpty)
            .Select(copy => copy.WorkerId)
            .ToHashSet();

        // In each pair, HolderId is the target, which holds a vector. WorkerId is a donor that lacks the vector.
        return report.Differences.Where(loss => targetIds.Contains(loss.Pair.HolderId))
            .DistinctBy(loss => (loss.Pair.HolderId, loss.Pair.WorkerId))
            .Select(loss => $"Refilling worker {loss.Pair.HolderId} from worker {loss.Pair.WorkerId} "
                + $"would lose vectors of shard {loss.ShardId}, such as '{loss.Pair.VectorId}'.");
    }

    // Disputes among the same workers share a line, whatever their shards.
    private static List<string> DescribeEachKind(IEnumerable<Dispute> disputes, Func<Dispute, string> describe)
    {
        var lines = disputes.OrderBy(dispute => dispute.ShardId)
            .DistinctBy(describe)
            .Select(dispute => $"{describe(dispute)}, such as '{dispute.VectorId}' in shard {dispute.ShardId}.")
            .ToList();
        return lines.Count > MaxLinesOfAKind
            ? [.. lines.Take(MaxLinesOfAKind), "Other workers disagree in the same way."]
            : lines;
    }

    private static string FormatWorkers(ImmutableArray<ulong> ids) =>
        ids is [var only] ? $"worker {only}" : $"workers {string.Join(", ", ids[..^1])} and {ids[^1]}";
}
