using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Tells the operator how to repair replicas that disagree. The repair is a refill: the operator replaces the store of
/// one worker, the target, with the store of another, the donor. In the advice, "your source" is the data from which
/// the operator loaded the vectors.
/// </summary>
/// <remarks>The advice never suggests writing or deleting the ids again, which damages unchanged workers.</remarks>
public static class RefillAdvice
{
    private const int MaxExampleLines = 10;

    /// <summary>
    /// Adds the shards of each possible target to the report. <see cref="Describe"/> needs these shards to name a
    /// donor.
    /// </summary>
    public static async Task<ScrubOutcome> PrepareAsync(
        ScrubOutcome report, PlacementDriverAdmin admin, CancellationToken cancellationToken)
    {
        var targetIds = RefillPlan.FindPossibleTargetIds(report);
        var shardsByWorker = new Dictionary<ulong, ImmutableArray<ShardCopies>>();
        try
        {
            foreach (var id in targetIds)
            {
                var request = new DescribeCopiesRequest { WorkerId = id.ToString(CultureInfo.InvariantCulture) };
                shardsByWorker[id] = await CopyListing.ReadUnlessGoneAsync(admin, request, cancellationToken);
            }
        }
        catch (PlacementDriverException)
        {
            // The findings are still worth showing. A target whose shards were not read just gets no donor.
        }

        return report with { ShardsByWorker = shardsByWorker };
    }

    /// <summary>Returns the lines of the advice; none if the replicas agree.</summary>
    public static List<string> Describe(ScrubOutcome report)
    {
        if (report.Disputes.IsEmpty)
        {
            return [];
        }

        return
        [
            .. DescribeAlternatives(report),
            .. DescribeOutvotedValues(report),
            .. DescribeRepairs(report),
            .. WarnOfEmptiedShards(report),
            .. DescribeTies(report),
            .. WarnOfHarmfulRefills(report),
            .. TrustAdvice.Describe(report),
            "Let a worker with a new disk register while it is still empty, before you copy a store to it.",
            "docs/operate/scrub.md has the steps and their risks. After a refill, run 'vectron-pd worker confirm ID'.",
        ];
    }

    /// <summary>Names one or more workers, as in "workers 1, 2 and 3".</summary>
    internal static string FormatWorkers(ImmutableArray<ulong> ids)
    {
        if (ids.Length == 1)
        {
            return $"worker {ids[0]}";
        }

        var allButLast = string.Join(", ", ids[..^1]);
        return $"workers {allButLast} and {ids[^1]}";
    }

    private static IEnumerable<string> DescribeAlternatives(ScrubOutcome report)
    {
        var shardIds = report.Disputes.Select(dispute => dispute.ShardId).ToHashSet();
        var shards = report.ShardsWithFindings.Where(shard => shardIds.Contains(shard.ShardId)).ToArray();
        var replicas = shards.SelectMany(shard => shard.Copies).Where(copy => !copy.SearchOnly);
        if (replicas.Any(replica => !replica.FullSnapshots))
        {
            yield return "With unchanged workers, a new collection is safer than a refill, "
                + "whose restarts can ruin their searches.";
        }

        yield return $"To repair without a refill, load {report.DescribeCollections(shardIds)} again from your source, "
            + "under a new name.";

        if (shards.Any(shard => shard.SurplusCheck != SurplusCheck.Unspecified))
        {
            yield return "An extra replica needs no repair if the driver can remove it. "
                + "'vectron-pd doctor' says what a removal waits for.";
        }
    }

    private static List<string> DescribeOutvotedValues(ScrubOutcome report) => DescribeWithExamples(
        report.Disputes.Where(dispute => !dispute.OutvotedWorkerIds.IsEmpty),
        dispute => $"The other replicas outvote values of {FormatWorkers(dispute.OutvotedWorkerIds)}");

    // If one of two well-filled copies lacks a vector, it may have lost an insert, or the other may have missed a
    // delete. The two cases need opposite refills, so the advice then has a plan for each.
    private static List<string> DescribeRepairs(ScrubOutcome report)
    {
        var stepsIfExisting = DescribeSteps(new RefillPlan(report, RefillAssumption.LostInserts));
        var possibleDeleteLines = DescribeWithExamples(
            report.Disputes.Where(dispute => dispute.IsExistenceUndecided),
            dispute => $"Ids held by {FormatWorkers(dispute.HolderWorkerIds)} "
                + $"are absent from {FormatWorkers(dispute.LackingWorkerIds)}");
        if (possibleDeleteLines.Count == 0)
        {
            return [.. stepsIfExisting.Select(Capitalize)];
        }

        var stepsIfDeleted = DescribeSteps(new RefillPlan(report, RefillAssumption.MissedDeletes));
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
        // Targets share a step if they have the same donor, or the same reason for having none.
        foreach (var targetIds in plan.TargetIds.GroupBy(plan.FindDonor))
        {
            var targets = FormatWorkers([.. targetIds]);
            yield return targetIds.Key.Outlook switch
            {
                RefillOutlook.Possible => $"refill {targets} from worker {targetIds.Key.DonorId}.",
                RefillOutlook.NotCompared =>
                    $"find a donor for {targets} first: run 'vectron-pd scrub --all' while every replica answers.",
                RefillOutlook.Tied => $"refill {targets} only from a donor whose values match your source.",
                _ => $"load a new collection in place of {plan.DescribeDamagedCollections(targetIds.ToHashSet())}: "
                    + $"no donor is right in every shard of {targets}.",
            };
        }
    }

    private static string Capitalize(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    // If worker 1 holds vectors of a shard and the copies on workers 2 and 3 are empty, the advice is to refill 2
    // and 3. But the empty copies are right if every vector was deleted.
    private static List<string> WarnOfEmptiedShards(ScrubOutcome report)
    {
        var lines = DescribeWithExamples(
            report.Disputes.Where(dispute => dispute.MayShardBeEmptied),
            dispute => $"Before a refill from {FormatWorkers(dispute.HolderWorkerIds)}, "
                + "check the ids that the empty copies lack");
        if (lines.Count > 0)
        {
            lines.Add("If all vectors of such a shard were deleted, that refill would bring them back. Then refill "
                + "the holder from a worker that matches your source in every shard, or load a new collection.");
        }

        return lines;
    }

    private static List<string> DescribeTies(ScrubOutcome report)
    {
        var lines = DescribeWithExamples(
            report.Disputes.Where(dispute => !dispute.TiedWorkerIds.IsEmpty),
            dispute => $"The vote is tied between different values of {FormatWorkers(dispute.TiedWorkerIds)}");
        if (lines.Count > 0)
        {
            lines.Add("In a tie, the donor must match your source in every shard of the target. If none does, "
                + "load a new collection.");
        }

        return lines;
    }

    // A refill replaces all of a worker's copies, including the good ones. If worker 1 holds a vector that worker 2
    // lacks, refilling 1 from 2 removes that vector.
    private static IEnumerable<string> WarnOfHarmfulRefills(ScrubOutcome report)
    {
        // The operator may decide to refill any worker with a finding, even if the advice does not name it.
        var likelyTargetIds = report.Copies.Where(HasFinding).Select(copy => copy.WorkerId).ToHashSet();
        var seenPairs = new HashSet<(ulong HolderId, ulong LackingId)>();
        var absences = report.Disputes
            .SelectMany(dispute => dispute.LackingWorkerIds, (dispute, id) => (dispute.ShardId, WorkerId: id))
            .ToHashSet();
        foreach (var (shardId, difference) in report.Differences)
        {
            var holderId = difference.HolderId;
            var lackingId = difference.WorkerId;
            var isNewPair = seenPairs.Add((holderId, lackingId));
            if (isNewPair && likelyTargetIds.Contains(holderId))
            {
                // A copy that lacks no id can differ only in values.
                var effect = absences.Contains((shardId, lackingId)) ? "remove" : "change";
                yield return $"Refilling worker {holderId} from worker {lackingId} "
                    + $"would {effect} vectors of shard {shardId}, such as '{VisibleText.Of(difference.VectorId)}'.";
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
            .Select(dispute =>
                $"{describe(dispute)}, such as '{VisibleText.Of(dispute.VectorId)}' in shard {dispute.ShardId}.")
            .ToList();
        return lines.Count > MaxExampleLines
            ? [.. lines.Take(MaxExampleLines), "Other workers disagree in the same way."]
            : lines;
    }
}
