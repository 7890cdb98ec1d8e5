using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Converts the outcome of a shard's scrub to the record that is sent to the driver.</summary>
internal sealed class ScrubRecordBuilder(ShardOutcome outcome)
{
    private bool AreAllSamplesEmptyDespiteWrites =>
        outcome.Shard.ScrubStart is { AppliedIndex: > 0 } && outcome.Results.All(copy => copy.Sampled == 0);

    /// <summary>Creates the record.</summary>
    public ScrubbedShard Build()
    {
        var checkedCopies = outcome.Results.Where(WasChecked).ToArray();
        return new ScrubbedShard
        {
            ShardId = outcome.Shard.ShardId,
            Epoch = outcome.Shard.Epoch,
            CheckedWorkerIds = { checkedCopies.Select(copy => copy.WorkerId) },
            PoorIndexWorkerIds = { checkedCopies.Where(copy => copy.PoorIndex).Select(copy => copy.WorkerId) },
            Result = CreateResult(),
            MissedVectors = { ListVectors(copy => copy.MissedId) },
            SettledVectors = { ListVectors(copy => copy.SettledId) },
        };
    }

    private IEnumerable<MissedVector> ListVectors(Func<CopyResult, string?> getId) => outcome.Results
        .Where(copy => getId(copy) is not null)
        .Select(copy => new MissedVector { WorkerId = copy.WorkerId, VectorId = getId(copy) });

    private bool WasChecked(CopyResult copy)
    {
        if (copy.Failure is not null)
        {
            return false;
        }

        if (copy.Sampled > 0)
        {
            return true;
        }

        if (copy.SearchOnly)
        {
            // An empty sample says nothing about a search-only worker, which may be receiving no writes at all.
            return false;
        }

        // A replica's empty sample counts as a check. But if all samples of a written shard are empty, the search
        // indexes may be lost, and the samples say nothing.
        return !AreAllSamplesEmptyDespiteWrites;
    }

    private ScrubResult CreateResult()
    {
        var measuredCopies = outcome.Results.Where(copy => copy.HeldPercent is not null);
        var copiesToReport = measuredCopies
            .Where(copy => WasMarkedEarlier(copy) || outcome.ShouldMark(copy) || MayBeGivenUp(copy));
        var replicas = outcome.Results.Where(copy => !copy.SearchOnly);
        var didAllReplicasAnswer = replicas.All(replica => replica.Failure is null);

        // A result is empty if every replica answered, but none returned a vector. That proves no copy complete.
        var isEmptyResult = AreAllSamplesEmptyDespiteWrites && didAllReplicasAnswer;
        return new ScrubResult
        {
            Start = outcome.Shard.ScrubStart,
            Findings = { copiesToReport.Select(CreateFinding) },
            Differences = { outcome.Differences },
            Empty = isEmptyResult,
        };
    }

    private static bool WasMarkedEarlier(CopyResult copy) => copy.Marked;

    // An operator may have accepted a smaller loss.
    private bool MayBeGivenUp(CopyResult copy) =>
        !copy.IdsAtRisk.IsEmpty && outcome.Shard.RepairState != RepairState.Unspecified;

    private CopyFinding CreateFinding(CopyResult copy)
    {
        // A finding without a verdict leaves the copy's earlier mark in place.
        var finding = new CopyFinding
        {
            WorkerId = copy.WorkerId,
            HeldPercent = copy.HeldPercent!.Value,
            OnlyLacks = copy.IdsAtRisk.IsEmpty,
            AtRiskPerMille = copy.AtRiskPerMille,
        };
        if (outcome.ShouldMark(copy))
        {
            finding.Verdict = copy.Status == CopyStatus.Stale ? CopyVerdict.Stale : CopyVerdict.Lacking;
            finding.VectorId = copy.GetShortestId();
        }

        return finding;
    }
}
