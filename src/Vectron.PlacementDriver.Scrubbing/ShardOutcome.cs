using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The result of scrubbing one shard.</summary>
/// <param name="Shard">The shard as the driver described it before the scrub.</param>
/// <param name="Results">
/// The result for each copy, in the order in which the driver listed the copies. <see cref="CopyResult.Marked"/> is
/// still as it was before the scrub.
/// </param>
/// <param name="Differences">
/// For the driver's record: the pairs of replicas in which one lacks a vector or value that the other holds.
/// </param>
internal sealed record ShardOutcome(
    ShardCopies Shard, ImmutableArray<CopyResult> Results, ImmutableArray<CopyDifference> Differences)
{
    /// <summary>Whether the replicas disagree, or a copy is not ok.</summary>
    public bool HasFindings => !Differences.IsEmpty || Results.Any(result => result.Status != CopyStatus.Ok);

    /// <summary>Whether the outcome must be recorded without delay.</summary>
    public bool IsUrgent => MayAllowRemoval || MayChangeRoutes;

    /// <summary>
    /// Whether the report lists the shard as empty: no replica returned a vector. A shard that is known to be unwritten
    /// is expected to be empty, so it is not listed.
    /// </summary>
    public bool IsEmpty =>
        !Shard.NeverWritten && NeededResults.All(result => result is { Sampled: 0, Status: CopyStatus.Ok });

    /// <summary>Whether a copy is to be marked, copies differ, or the verdict on an index has changed.</summary>
    public bool MayChangeRoutes =>
        Results.Any(ShouldMark) || Results.Any(result => !result.DifferingIds.IsEmpty) || HasIndexVerdictChanged();

    private IEnumerable<CopyResult> NeededResults =>
        Results.Where((_, position) => !Shard.Copies[position].DispensableSource);

    // The driver removes a surplus replica or a damaged copy only after a recent scrub, and it dates a scrub by when it
    // is recorded. So a delay would make an old scrub look recent. A check that is Done may expire before the removal.
    private bool MayAllowRemoval =>
        Shard.SurplusCheck is SurplusCheck.Due or SurplusCheck.Done || Shard.RepairState != RepairState.Unspecified;

    /// <summary>
    /// Returns the results to report. If the shard seems empty and a copy may have lost vectors, all copies are
    /// reported as unchecked.
    /// </summary>
    public IEnumerable<CopyResult> GetReportedCopies()
    {
        if (IsEmpty && Shard.Copies.Any(HasEvidenceOfLoss))
        {
            return Results.Select(result => result.AsUnchecked("no replica returned a vector"));
        }

        return Results;
    }

    /// <summary>
    /// Whether to ask the driver to mark a copy as lacking or stale. A copy that was marked before the scrub is not
    /// marked again, because an operator may have cleared the mark meanwhile with <c>worker confirm</c>.
    /// </summary>
    public bool ShouldMark(CopyResult result) =>
        result is { Marked: false, Status: CopyStatus.Lacking or CopyStatus.Stale };

    /// <summary>Creates the record for the driver.</summary>
    public ScrubbedShard ToRecord() => new ScrubRecordBuilder(this).Build();

    private bool HasIndexVerdictChanged()
    {
        foreach (var (result, copyBefore) in Results.Zip(Shard.Copies))
        {
            if (result.PoorIndex != copyBefore.PoorIndex)
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasEvidenceOfLoss(CopyDescription copyBefore) => copyBefore switch
    {
        { Marked: true } => true,

        // The driver never calls a search-only copy proven, so the missing proof means nothing.
        { SearchOnly: true } => false,

        // A doubt is too weak to count: the replica only seemed to be behind, and its report may have been old.
        { Reason: StatusWords.ReasonDoubt } => false,
        _ => !copyBefore.Proven,
    };
}
