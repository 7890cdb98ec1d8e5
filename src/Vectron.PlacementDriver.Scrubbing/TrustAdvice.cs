using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>
/// Says which copies the driver has reason to trust where the vote does not decide, and why. That is only a hint,
/// because a copy can miss writes without the driver noticing.
/// </summary>
internal static class TrustAdvice
{
    private const int MaxReasonLines = 10;

    /// <summary>Returns the lines of the advice; none if the driver trusts no side of any dispute.</summary>
    public static List<string> Describe(ScrubOutcome report)
    {
        // A copy that the vote has just blamed for another vector deserves no trust.
        var blamedCopies = report.Copies.Where(copy => copy.Missing + copy.Stale > 0)
            .Select(copy => (copy.ShardId, copy.WorkerId))
            .ToHashSet();

        // Nor do the trusted copies of a shard, if another vector shows that one of them must be wrong.
        var distrustedShardIds = report.Disputes
            .Where(dispute => dispute.IsUndecided && !dispute.HasTrustedSide)
            .Select(dispute => dispute.ShardId)
            .ToHashSet();
        var disputes = report.Disputes
            .Where(dispute => dispute.HasTrustedSide && !distrustedShardIds.Contains(dispute.ShardId))
            .Where(dispute => !dispute.TrustedWorkerIds.Any(id => blamedCopies.Contains((dispute.ShardId, id))))
            .OrderBy(dispute => dispute.ShardId)
            .ToList();
        if (disputes.Count == 0)
        {
            return [];
        }

        return
        [
            .. DescribeReasons(report, disputes).Take(MaxReasonLines),
            .. DescribeLikelyDonors(report, disputes),
            "A copy can miss writes unnoticed, so check the ids against your source before a refill.",
        ];
    }

    // Disputes among the same workers share a line, whatever their shards.
    private static IEnumerable<string> DescribeReasons(ScrubOutcome report, List<Dispute> disputes)
    {
        var shards = report.ShardsWithFindings.ToDictionary(shard => shard.ShardId);
        var shownReasons = new HashSet<(string Trusted, string Evidence)>();
        foreach (var dispute in disputes)
        {
            var trusted = RefillAdvice.FormatWorkers(dispute.TrustedWorkerIds);
            var distrustedCopies = shards[dispute.ShardId].Copies
                .Where(copy => dispute.DistrustedWorkerIds.Contains(copy.WorkerId))
                .OrderBy(copy => copy.WorkerId);
            var evidence = string.Join(' ', distrustedCopies.Select(DescribeEvidence));
            if (shownReasons.Add((trusted, evidence)))
            {
                yield return $"In shard {dispute.ShardId}, the driver has reason to trust {trusted}, "
                    + $"because it knows of no missed writes there. {evidence}";
            }
        }
    }

    private static string DescribeEvidence(CopyDescription copy) => copy switch
    {
        { Marked: true } => $"An earlier scrub found the copy of worker {copy.WorkerId} incomplete.",
        { Newcomer: true, FullSnapshots: true } =>
            $"Worker {copy.WorkerId} joined later, and may only repeat the copy that filled it.",
        { Newcomer: true } => $"Worker {copy.WorkerId} joined later, and started empty.",
        _ => $"Worker {copy.WorkerId} may have missed writes.",
    };

    private static IEnumerable<string> DescribeLikelyDonors(ScrubOutcome report, List<Dispute> disputes)
    {
        var plan = new RefillPlan(report, RefillAssumption.TrustedCopies);
        var trustedIds = disputes.SelectMany(dispute => dispute.TrustedWorkerIds).ToHashSet();
        var targetIds = disputes.SelectMany(dispute => dispute.DistrustedWorkerIds).Distinct().Order();
        foreach (var targets in targetIds.GroupBy(plan.FindDonor))
        {
            var (outlook, donorId) = targets.Key;
            if (outlook == RefillOutlook.Possible && trustedIds.Contains(donorId))
            {
                yield return $"Worker {donorId} is the likely donor for {RefillAdvice.FormatWorkers([.. targets])}.";
            }
        }
    }
}
