using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>The result of scrubbing one shard.</summary>
/// <param name="Shard">The shard as the driver described it before the scrub.</param>
/// <param name="Copies">The result for each copy.</param>
/// <param name="Differences">The pairs of replicas in which one lacks a vector or value that the other holds.</param>
internal sealed record ShardOutcome(ShardCopies Shard, ImmutableArray<CopyResult> Copies, ImmutableArray<CopyDifference> Differences)
{
    /// <summary>The ways in which the replicas disagree.</summary>
    public ImmutableArray<Dispute> Disputes { get; init; } = [];

    /// <summary>
    /// Whether the driver stores the whole result. Below feature level 5, the driver sends no <c>ScrubStart</c>, and
    /// takes only marks for lacking copies.
    /// </summary>
    public bool IsStoredInFull => Shard.ScrubStart is not null;

    /// <summary>
    /// Whether the outcome must be recorded without delay. That applies to findings that can change routes. It also
    /// applies if the removal of a surplus replica needs a recent scrub, because the driver dates a scrub by the time
    /// of recording.
    /// </summary>
    public bool IsUrgent => Shard.SurplusCheck is SurplusCheck.Due or SurplusCheck.Done
        || Copies.Any(ShouldMark)
        || Copies.Any(copy => !copy.DifferingIds.IsEmpty)
        || HasIndexVerdictChanged;

    /// <summary>Whether no replica returned a vector, although the shard may have been written to.</summary>
    public bool IsEmpty => !Shard.NeverWritten && Copies.All(copy => copy is { Sampled: 0, Status: CopyStatus.Ok });

    // Whether the scrub and the driver's record disagree on which copies have a poor search index.
    private bool HasIndexVerdictChanged =>
        Copies.Zip(Shard.Copies).Any(pair => pair.First.PoorIndex != pair.Second.PoorIndex);

    // Whether the driver has evidence that a copy lacks vectors. The reason "doubt" is too weak to count: the replica
    // only seemed to be behind, and its report may have been old.
    private bool HasEvidence =>
        Shard.Copies.Any(copy => copy is { Marked: true } or { SearchOnly: false, Proven: false, Reason: not "doubt" });

    /// <summary>
    /// Returns the results to report. If the shard seems empty and a copy may have lost vectors, all copies are
    /// reported as unchecked.
    /// </summary>
    public IEnumerable<CopyResult> GetReportedCopies() =>
        IsEmpty && HasEvidence ? Copies.Select(copy => copy.AsUnchecked("no replica returned a vector")) : Copies;

    /// <summary>
    /// Whether to ask the driver to mark a copy as lacking or stale. A copy that was marked before the scrub is not
    /// marked again, because an operator may have cleared the mark meanwhile with <c>worker confirm</c>.
    /// </summary>
    public bool ShouldMark(CopyResult copy) => copy switch
    {
        { Marked: true } => false,
        { Status: CopyStatus.Lacking } => true,
        { Status: CopyStatus.Stale } => IsStoredInFull,
        _ => false,
    };

    /// <summary>Creates the record for the driver.</summary>
    public ScrubbedShard ToRecord()
    {
        // A scrub is "blind" if it found no vector in a shard that has been written to. The search indexes may be lost.
        // Unlike IsEmpty, this requires a write that the driver knows of, not just a possible one.
        var isBlind = Shard.ScrubStart?.AppliedIndex > 0 && Copies.All(copy => copy.Sampled == 0);
        var checkedCopies = Copies.Where(copy => WasChecked(copy, isBlind)).ToArray();
        var findings = Copies
            .Where(copy => copy.HeldPercent is not null)
            .Where(copy => copy.Marked || ShouldMark(copy))
            .Select(CreateFinding);
        return new ScrubbedShard
        {
            ShardId = Shard.ShardId,
            Epoch = Shard.Epoch,
            CheckedWorkerIds = { checkedCopies.Select(copy => copy.WorkerId) },
            PoorIndexWorkerIds = { checkedCopies.Where(copy => copy.PoorIndex).Select(copy => copy.WorkerId) },
            Result = !IsStoredInFull ? null : new ScrubResult
            {
                Start = Shard.ScrubStart,
                Findings = { findings },
                Differences = { Differences },
                Empty = isBlind && Copies.All(copy => copy.SearchOnly || copy.Failure is null),
            },
        };
    }

    private static bool WasChecked(CopyResult copy, bool isBlind)
    {
        if (copy.Failure is not null)
        {
            return false;
        }

        // An empty sample does not count as a check if the scrub was blind. It never counts for a search-only worker,
        // which may be receiving no writes at all.
        var needsSample = copy.SearchOnly || isBlind;
        return !needsSample || copy.Sampled > 0;
    }

    private CopyFinding CreateFinding(CopyResult copy)
    {
        var finding = new CopyFinding { WorkerId = copy.WorkerId, HeldPercent = copy.HeldPercent!.Value };
        if (ShouldMark(copy))
        {
            finding.Verdict = copy.Status == CopyStatus.Stale ? CopyVerdict.Stale : CopyVerdict.Lacking;
            finding.VectorId = copy.GetShortestId();
        }

        return finding;
    }
}
