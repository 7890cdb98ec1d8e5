using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The result of a scrub for one copy.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="WorkerId">The worker that holds the copy.</param>
/// <param name="Address">The worker's gRPC address.</param>
/// <param name="SearchOnly">Whether the worker only serves searches.</param>
/// <param name="Status">The most severe finding for the copy.</param>
/// <param name="Sampled">The number of sampled vectors that were checked.</param>
/// <param name="HeldPercent">The share of the sample that the copy had right, rounded down; null if the sample is empty.</param>
/// <param name="MissingIds">The sampled vectors that the copy lacked in repeated reads. More may be missing.</param>
/// <param name="StaleIds">The sampled vectors that have an old value in this copy, or should have been deleted from it.</param>
/// <param name="DifferingIds">
/// The sampled vectors in which the copy differs from another copy, if the scrub cannot tell which copy is wrong.
/// </param>
/// <param name="Failure">Why the check could not be completed; null if the check completed.</param>
/// <param name="Marked">
/// Whether the driver has marked the copy as lacking or stale, after this or an earlier scrub.
/// </param>
/// <param name="Reason">
/// Why the driver suspected before this scrub that the copy lacks vectors, such as "gap"; null if it did not.
/// </param>
/// <param name="Sought">The number of stored vectors that the check of the search index looked for.</param>
/// <param name="Found">The number of those vectors that the index found.</param>
/// <param name="PoorIndex">
/// Whether the index misses too many vectors, even if <c>Status</c> names a worse finding. If the index could not be
/// checked, this is the verdict of an earlier scrub.
/// </param>
public sealed record CopyResult(
    ulong ShardId,
    ulong WorkerId,
    string Address,
    bool SearchOnly,
    CopyStatus Status,
    int Sampled,
    int? HeldPercent,
    ImmutableArray<string> MissingIds,
    ImmutableArray<string> StaleIds,
    ImmutableArray<string> DifferingIds,
    string? Failure,
    bool Marked,
    string? Reason,
    int Sought,
    int Found,
    bool PoorIndex)
{
    private const int MaxExamples = 3;

    /// <summary>Whether searches miss vectors that earlier visits found. Only <c>--follow</c> checks that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MissesOldVectors { get; init; }

    /// <summary>A stored vector that a poor index does not find; null if none is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MissedId { get; init; }

    /// <summary>The vector that an earlier scrub missed, if it was found or is gone; otherwise null.</summary>
    [JsonIgnore]
    public string? SettledId { get; init; }

    /// <summary>The sampled vectors that the copy holds, and that another lacks or has with another value.</summary>
    internal ImmutableArray<string> IdsAtRisk { get; init; } = [];

    /// <summary>The <see cref="IdsAtRisk"/> in thousandths of the sample, rounded up.</summary>
    internal int AtRiskPerMille =>
        IdsAtRisk.IsEmpty ? 0 : (int)Math.Ceiling(1000.0 * IdsAtRisk.Length / Math.Max(Sampled, IdsAtRisk.Length));

    /// <summary>The number of <see cref="MissingIds"/>.</summary>
    public int Missing => MissingIds.Length;

    /// <summary>The number of <see cref="StaleIds"/>.</summary>
    public int Stale => StaleIds.Length;

    /// <summary>A few ids of the missing, stale or differing vectors.</summary>
    public ImmutableArray<string> Examples => [.. IdsOfWorstFinding.Take(MaxExamples)];

    private ImmutableArray<string> IdsOfWorstFinding => this switch
    {
        { Missing: > 0 } => MissingIds,
        { Stale: > 0 } => StaleIds,
        _ => DifferingIds,
    };

    /// <summary>
    /// Picks the example id that the driver stores when it marks the copy. This is the shortest id, because the driver
    /// does not store long ids.
    /// </summary>
    internal string GetShortestId() => IdsOfWorstFinding.MinBy(id => id.Length) ?? "";

    /// <summary>Returns the result of a check that could not be made.</summary>
    internal CopyResult AsUnchecked(string failure) => this with { Status = CopyStatus.Unchecked, Failure = failure };

    /// <summary>Describes the result in one line.</summary>
    public string Describe() => $"shard {ShardId} on worker {WorkerId} {DescribeStatus()}";

    // A vector's id may hold a line break.
    private string Example => $"'{VisibleText.Of(Examples[0])}'";

    /// <summary>Describes the result, as the predicate of a sentence about the copy.</summary>
    internal string DescribeStatus() => Status switch
    {
        CopyStatus.Lacking when Stale > 0 => $"lacks {Missing} of {Sampled} sampled vectors, such as {Example}, "
            + $"and holds {Stale} that other replicas may have deleted or changed",
        CopyStatus.Lacking => $"lacks {Missing} of {Sampled} sampled vectors, such as {Example}",
        CopyStatus.Stale => $"holds {Plural.Of(Stale, "vector")} that other replicas may have deleted or changed, "
            + $"such as {Example}",
        CopyStatus.Differs => $"differs from another replica in {DifferingIds.Length} of {Sampled} sampled vectors, "
            + $"such as {Example}",
        CopyStatus.Unchecked => $"was not checked: {Failure}",
        CopyStatus.PoorIndex when MissesOldVectors =>
            $"has a poor index: its searches missed {OldVectorCheck.MissesOfPoorIndex} older vectors "
            + "that it stores, as happens without VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0",
        CopyStatus.PoorIndex when MissedId is not null && !new SearchRecall(Sought, Found).IsPoor(wasPoor: false) =>
            $"has a poor index: its searches still miss '{VisibleText.Of(MissedId)}', which it stores",
        CopyStatus.PoorIndex when Sought == 0 => "had a poor index, and no stored vector was found to check it again",
        CopyStatus.PoorIndex => $"has a poor index: its searches found {Found} of {Sought} vectors that it stores",
        _ => $"has every sampled vector ({Sampled} in total)",
    };
}
