using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>
/// Tells the operator how to repair replicas that disagree. The repair is a refill: the operator replaces the store of
/// one worker, the target, with the store of another, the donor. In the advice, "your source" is the data from which
/// the operator loaded the vectors.
/// </summary>
/// <remarks>The advice never suggests writing or deleting the ids again, which damages unchanged workers.</remarks>
internal static class RefillAdvice
{
    private const int MaxExampleLines = 10;

    /// <summary>
    /// Adds the shards of each possible target to the report. <see cref="Describe"/> needs these shards to name a
    /// donor.
    /// </summary>
    public static async Task<ScrubReport> PrepareAsync(
        ScrubReport report, PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var targetIds = RefillPlan.FindPossibleTargetIds(report);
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
            .. DescribePossiblyEmptiedShards(report),
            .. DescribeTies(report),
            .. DescribeLosses(report),
            "docs/scrub.md has the steps and their risks. After a refill, run 'vectron-pd worker confirm ID'.",
        ];
    }

    private static List<string> DescribeOutvotedValues(ScrubReport report) => DescribeWithExamples(
        report.Disputes.Where(dispute => !dispute.OutvotedIds.IsEmpty),
        dispute => $"The other replicas outvote values of {FormatWorkers(dispute.OutvotedIds)}");

    // If one of two well-filled copies lacks a vector, it may have lost an insert, or the other may have missed a
    // delete. The two cases need opposite refills, so the advice then has a plan for each.
    private static List<string> DescribeRepairs(ScrubReport report)
    {
        var stepsIfExisting = DescribeSteps(new RefillPlan(report, assumesDeletes: false));
        var possibleDeleteLines = DescribeWithExamples(
            report.Disputes.Where(dispute => dispute.MayBeDeleted),
            dispute => $"Ids held by {FormatWorkers(dispute.HolderIds)} "
                + $"are absent from {FormatWorkers(dispute.LackingIds)}");
        if (possibleDeleteLines.Count == 0)
        {
            return [.. stepsIfExisting.Select(Capitalize)];
        }

        var stepsIfDeleted = DescribeSteps(new RefillPlan(report, assumesDeletes: true));
        return
        [
            .. possibleDeleteLines,
            "A scrub cannot tell a lost insert from a missed delete. Check the ids, which --output json lists.",
            .. stepsIfExisting.Select(step => $"If they should exist, as always with inserts only, {step}"),
            .. stepsIfDeleted.Select(step => $"If they were deleted, {step}"),
            "If only some were deleted, a donor must match your source in every shard. If none does, "
                + "load a new collection.",
        ];
    }

    private static IEnumerable<string> DescribeSteps(RefillPlan plan)
    {
        // FindDonor names a donor, or its outlook says why there is none. Targets with the same result share a step.
        foreach (var targetIds in plan.TargetIds.GroupBy(plan.FindDonor))
        {
            var (outlook, donorId) = targetIds.Key;
            yield return DescribeStep(FormatWorkers([.. targetIds]), outlook, donorId);
        }
    }

    private static string DescribeStep(string targets, RefillOutlook outlook, ulong donorId) => outlook switch
    {
        RefillOutlook.Possible => $"refill {targets} from worker {donorId}.",
        RefillOutlook.NotCompared =>
            $"find a donor for {targets} first: run 'vectron-pd scrub --all' while every replica answers.",
        RefillOutlook.Tied => $"refill {targets} only from a donor whose values match your source.",
        _ => $"load a new collection from your source: no donor is right in every shard of {targets}.",
    };

    private static string Capitalize(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    // If worker 1 holds vectors of a shard and the copies on workers 2 and 3 are empty, both plans refill 2 and 3.
    // This warns that the empty copies may be right after all, because every vector may have been deleted.
    private static List<string> DescribePossiblyEmptiedShards(ScrubReport report)
    {
        var lines = DescribeWithExamples(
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
        var lines = DescribeWithExamples(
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
        // The operator may refill any worker with a finding, not only the targets of the plans.
        var workerIdsWithFindings = report.Copies.Where(HasFinding).Select(copy => copy.WorkerId).ToHashSet();
        var describedRefills = new HashSet<(ulong TargetId, ulong DonorId)>();
        foreach (var (shardId, difference) in report.Differences)
        {
            // HolderId has a vector that WorkerId lacks, so the harmful refill is the one that overwrites the holder.
            var targetId = difference.HolderId;
            var donorId = difference.WorkerId;
            var isNew = describedRefills.Add((targetId, donorId));
            if (isNew && workerIdsWithFindings.Contains(targetId))
            {
                yield return $"Refilling worker {targetId} from worker {donorId} "
                    + $"would lose vectors of shard {shardId}, such as '{difference.VectorId}'.";
            }
        }
    }

    private static bool HasFinding(CopyResult copy) =>
        copy.Marked || copy.Missing > 0 || copy.Stale > 0 || !copy.DifferingIds.IsEmpty;

    // Returns one line for each distinct description, with its first dispute as the example. Descriptions name only
    // workers, so disputes among the same workers share a line, whatever their shards.
    private static List<string> DescribeWithExamples(IEnumerable<Dispute> disputes, Func<Dispute, string> describe)
    {
        var lines = disputes.OrderBy(dispute => dispute.ShardId)
            .DistinctBy(describe)
            .Select(dispute => $"{describe(dispute)}, such as '{dispute.VectorId}' in shard {dispute.ShardId}.")
            .ToList();
        return lines.Count > MaxExampleLines
            ? [.. lines.Take(MaxExampleLines), "Other workers disagree in the same way."]
            : lines;
    }

    private static string FormatWorkers(ImmutableArray<ulong> ids)
    {
        if (ids.Length == 1)
        {
            return $"worker {ids[0]}";
        }

        var allButLast = string.Join(", ", ids[..^1]);
        return $"workers {allButLast} and {ids[^1]}";
    }
}
