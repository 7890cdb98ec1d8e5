using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>Collects what a scrub learns about one copy of a shard.</summary>
internal sealed class CopyCheck(ulong shardId, CopyDescription copy)
{
    /// <summary>The copy as the driver described it.</summary>
    public CopyDescription Copy => copy;

    /// <summary>
    /// Why the copy could not be checked; null if nothing has failed. An obstacle that the driver reported counts as a
    /// failure from the start.
    /// </summary>
    public string? Failure { get; private set; } = NullIfEmpty(copy.Obstacle);

    /// <summary>How the copy compares with the sample.</summary>
    public CopyFindings Findings { get; set; } = new();

    /// <summary>The ids that this replica's searches contributed to the sample.</summary>
    public HashSet<string> FoundIds { get; } = new(StringComparer.Ordinal);

    /// <summary>How well the replica's searches find the vectors that it stores.</summary>
    public SearchRecall Recall { get; set; }

    /// <summary>Whether the replica has failed the <see cref="OldVectorCheck"/>.</summary>
    public bool MissesOldVectors { get; set; }

    /// <summary>Stored vectors that the replica's searches have missed in this scrub.</summary>
    public List<string> MissedCandidateIds { get; set; } = [];

    /// <summary>The vector that the <see cref="MissedVectorCheck"/> could not find; null for none.</summary>
    public string? MissedId { get; set; }

    /// <summary>The driver's missed vector, if it is no longer missed. It means nothing after a failure.</summary>
    public string? SettledId { get; set; }

    /// <summary>Whether the index is poor. If the check did not finish, this is what the driver has recorded.</summary>
    public bool HasPoorIndex
    {
        get
        {
            if (Failure is not null)
            {
                return copy.PoorIndex;
            }

            // An emptied shard has nothing to measure, so its finding ends with the missed vector.
            var hasEndedUnmeasured = SettledId is not null && Recall.Sought == 0;
            var wasPoor = copy.PoorIndex && !hasEndedUnmeasured;
            return MissedId is not null || MissesOldVectors || Recall.IsPoor(wasPoor);
        }
    }

    /// <summary>Records that the copy cannot be checked. Only the first reason is kept.</summary>
    public void RecordFailure(string reason) => Failure ??= reason;

    /// <summary>Summarizes the findings.</summary>
    public CopyResult ToResult() => new(
        shardId,
        copy.WorkerId,
        copy.GrpcAddress,
        copy.SearchOnly,
        GetStatus(),
        Findings.Sampled,
        Findings.HeldPercent,
        [.. Findings.Missing.Order(StringComparer.Ordinal)],
        [.. Findings.Stale.Order(StringComparer.Ordinal)],
        [.. Findings.Differing.Order(StringComparer.Ordinal)],
        Failure,
        copy.Marked,
        NullIfEmpty(copy.Reason),
        Recall.Sought,
        Recall.Found,
        HasPoorIndex)
    {
        IdsAtRisk = [.. Findings.AtRisk.Order(StringComparer.Ordinal)],
        MissesOldVectors = MissesOldVectors,
        MissedId = Failure is null ? MissedId : null,
        SettledId = Failure is null ? SettledId : null,
    };

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;

    private CopyStatus GetStatus() => this switch
    {
        { Findings.Missing.Count: > 0 } => CopyStatus.Lacking,
        { Findings.Stale.Count: > 0 } => CopyStatus.Stale,
        { Failure: not null } => CopyStatus.Unchecked,
        { HasPoorIndex: true } => CopyStatus.PoorIndex,
        { Findings.Differing.Count: > 0 } => CopyStatus.Differs,
        _ => CopyStatus.Ok,
    };
}
