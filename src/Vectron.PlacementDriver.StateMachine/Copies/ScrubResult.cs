using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>What a scrub found in one shard, and when it began.</summary>
/// <param name="Revision">The revision that the scrub read before its first call to a worker.</param>
/// <param name="AppliedIndex">The shard's highest applied index at that revision.</param>
/// <param name="Findings">The copies to mark, and the marked copies that were measured again.</param>
/// <param name="Differences">
/// The pairs of replicas in which one lacks a vector or value that the other holds. A pair is listed even if the scrub
/// cannot tell which replica is wrong.
/// </param>
public sealed record ScrubResult(long Revision, ulong AppliedIndex, ImmutableArray<CopyFinding> Findings, ImmutableArray<CopyDifference> Differences)
{
    /// <summary>True if every replica answered, and none returned a vector; otherwise null.</summary>
    public bool? IsEmpty { get; init; }

    /// <summary>Returns an error message if the result is malformed; otherwise null.</summary>
    internal string? Validate()
    {
        if (Revision < 1)
        {
            return "revision is required";
        }

        if (Findings.IsDefault || Differences.IsDefault)
        {
            return "a list of results is missing";
        }

        if (Findings.Any(finding => finding.HeldPercent is < 0 or > 100)
            || Differences.Any(difference => difference.HeldPercent is < 0 or > 100))
        {
            return "held_percent must be from 0 to 100";
        }

        if (Findings.Any(finding => finding.AtRiskPerMille is < 0 or > 1_000))
        {
            return "at_risk_per_mille must be from 0 to 1000";
        }

        if (Findings.Any(finding => !Enum.IsDefined(finding.Verdict)))
        {
            return "verdict is unknown";
        }

        if (Differences.Any(difference => difference.WorkerId == difference.HolderId))
        {
            return "a difference must name two workers";
        }

        if (GetVectorIds().Any(id => id.Length is 0 or > MissingVector.MaxIdLength))
        {
            return "a vector id is empty or too long";
        }

        return null;
    }

    /// <summary>Whether the scrub marks a worker's copy.</summary>
    internal bool Marks(ulong workerId) =>
        Findings.Any(finding => finding.WorkerId == workerId && finding.Verdict != CopyVerdict.None);

    /// <summary>Returns the result without the findings and differences that involve a worker.</summary>
    internal ScrubResult Without(ulong workerId) => this with
    {
        Findings = Findings.RemoveAll(finding => finding.WorkerId == workerId),
        Differences = Differences.RemoveAll(pair => pair.WorkerId == workerId || pair.HolderId == workerId),
    };

    /// <summary>Estimates the result's size in a log entry. Assumes that JSON escapes every character.</summary>
    internal int EstimateBytes()
    {
        const int FixedBytes = 128, BytesPerItem = 128, BytesPerShare = 64, BytesPerCharacter = 6;
        var itemBytes = BytesPerItem * (Findings.Length + Differences.Length);
        var shareBytes = BytesPerShare * Differences.Count(difference => difference.HeldPercent is not null);
        var vectorIdBytes = BytesPerCharacter * GetVectorIds().Sum(id => id.Length);
        return FixedBytes + itemBytes + shareBytes + vectorIdBytes;
    }

    private IEnumerable<string> GetVectorIds()
    {
        var findingIds = Findings.Select(finding => finding.VectorId);
        var differenceIds = Differences.Select(difference => difference.VectorId);

        // OfType drops the nulls of the items that name no vector.
        return findingIds.Concat(differenceIds).OfType<string>();
    }
}
