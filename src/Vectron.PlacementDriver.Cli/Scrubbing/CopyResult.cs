using System.Collections.Immutable;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Scrubbing;

/// <summary>The result of a scrub for one copy.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="WorkerId">The worker that holds the copy.</param>
/// <param name="Address">The worker's gRPC address.</param>
/// <param name="SearchOnly">Whether the worker only serves searches.</param>
/// <param name="Status">The most severe finding for the copy.</param>
/// <param name="Sampled">The number of sampled vectors that were checked.</param>
/// <param name="Missing">The number of sampled vectors that the copy lacks.</param>
/// <param name="Stale">
/// The number of sampled vectors that have a different value in this copy, or should have been deleted from it.
/// </param>
/// <param name="Examples">The ids of a few vectors that were confirmed to be missing or stale.</param>
/// <param name="Failure">Why the check could not be completed; null if the check completed.</param>
/// <param name="Marked">Whether the driver has marked the copy as lacking vectors, after this or an earlier
/// scrub.</param>
/// <param name="Sought">The number of stored vectors that the replica was searched for.</param>
/// <param name="Found">The number of those vectors that its searches found.</param>
/// <param name="PoorIndex">Whether the replica's searches miss too many vectors.</param>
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
    bool Marked,
    int Sought,
    int Found,
    bool PoorIndex)
{
    /// <summary>Describes the result in one line.</summary>
    public string Describe() => $"shard {ShardId} on worker {WorkerId} " + Status switch
    {
        CopyStatus.Lacking => $"lacks {Missing} of {Sampled} sampled vectors, such as '{Examples[0]}'",
        CopyStatus.Stale => $"holds {Plural.Of(Stale, "vector")} that other replicas have deleted or changed, such as '{Examples[0]}'",
        CopyStatus.Unchecked => $"was not checked: {Failure}",
        CopyStatus.PoorIndex when Sought == 0 => "had a poor index, and no stored vector was found to check it again",
        CopyStatus.PoorIndex => $"has a poor index: its searches found {Found} of {Sought} vectors that it stores",
        _ => $"has every sampled vector ({Sampled} in total)",
    };
}
