using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>The result of a scrub for one copy.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="WorkerId">The worker that holds the copy.</param>
/// <param name="Address">The worker's gRPC address.</param>
/// <param name="SearchOnly">Whether the worker only serves searches.</param>
/// <param name="Status">The worst finding.</param>
/// <param name="Sampled">How many vectors were looked for.</param>
/// <param name="Missing">How many of them it lacks.</param>
/// <param name="Stale">
/// How many of them have a different value in this copy, or should have been deleted from it.
/// </param>
/// <param name="Examples">Ids that prove the finding.</param>
/// <param name="Failure">Why the check could not be completed; null if it was.</param>
/// <param name="Marked">Whether the driver has a mark for it, from this scrub or an earlier one.</param>
internal sealed record CopyResult(
    ulong ShardId,
    ulong WorkerId,
    string Address,
    bool SearchOnly,
    CopyStatus Status,
    int Sampled,
    int Missing,
    int Stale,
    ImmutableArray<string> Examples,
    string? Failure,
    bool Marked)
{
    /// <summary>Describes the finding in a sentence.</summary>
    public string Describe() => $"shard {ShardId} on worker {WorkerId} " + Status switch
    {
        CopyStatus.Lacking => $"lacks {Missing} of {Sampled} sampled vectors, such as '{Examples[0]}'",
        CopyStatus.Stale => $"holds {Stale} vectors that other replicas have deleted or changed, such as '{Examples[0]}'",
        CopyStatus.Unchecked => $"was not checked: {Failure}",
        _ => $"has all {Sampled} sampled vectors",
    };
}
