using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Describes which entries in an append request are already in this node's log. These entries must be skipped, because
/// DotNext writes the entries that it is given and truncates the rest of the log without checking for a conflict. If
/// the log ends at entry 9, a late request with entries 5 and 6 would otherwise remove the acknowledged entries 7 to 9.
/// <para>
/// Entries with a matching index and term are skipped (Raft's Log Matching property). Entries up to the commit index
/// are skipped too, because every newer leader has them (Raft's Leader Completeness property).
/// <see cref="HistoryCheck"/> verifies that the leader really has the committed entries.
/// </para>
/// </summary>
/// <param name="SkippedCount">The number of entries in the request that this node already has.</param>
/// <param name="PrevIndex">The index before the first entry that is missing from this node's log.</param>
/// <param name="PrevTerm">That index's term.</param>
internal readonly record struct AppendOverlap(int SkippedCount, long PrevIndex, long PrevTerm)
{
    /// <summary>Compares a request with the log. Nothing else may append meanwhile.</summary>
    public static async ValueTask<AppendOverlap> FindAsync(
        IRaftEngine engine, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        var overlap = new AppendOverlap(SkippedCount: 0, request.PrevIndex, request.PrevTerm);

        // Nothing is skipped if the leader is outdated, or if the request's entries all lie beyond the log's end.
        if (request.Term < engine.Term || request.PrevIndex >= engine.LastIndex)
        {
            return overlap;
        }

        overlap = await SkipCommittedAsync(engine, request, overlap, cancellationToken);
        return await SkipMatchingAsync(engine, request, overlap, cancellationToken);
    }

    private static async ValueTask<AppendOverlap> SkipCommittedAsync(
        IRaftEngine engine, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        if (request.PrevIndex >= commitIndex)
        {
            return overlap;
        }

        // The log needs nothing up to the commit index, so PrevIndex moves there even if the request ends earlier.
        var commitTerm = await HistoryCheck.ReadTermAsync(engine, commitIndex, cancellationToken);
        var skipped = (int)Math.Min(commitIndex - request.PrevIndex, request.Entries.Count);
        return new AppendOverlap(skipped, commitIndex, commitTerm);
    }

    private static async ValueTask<AppendOverlap> SkipMatchingAsync(
        IRaftEngine engine, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var remainingCount = request.Entries.Count - overlap.SkippedCount;
        var lastIndexToCompare = Math.Min(engine.LastIndex, overlap.PrevIndex + remainingCount);
        if (lastIndexToCompare <= overlap.PrevIndex)
        {
            return overlap;
        }

        var localTerms = await engine.ReadTermsAsync(overlap.PrevIndex + 1, lastIndexToCompare, cancellationToken);
        var localPrevTerm = await HistoryCheck.ReadTermAsync(engine, overlap.PrevIndex, cancellationToken);
        if (localPrevTerm != overlap.PrevTerm)
        {
            return overlap; // The previous entry does not match, so DotNext refuses the whole request.
        }

        foreach (var localTerm in localTerms)
        {
            var nextEntry = request.Entries[overlap.SkippedCount];
            if (nextEntry.Term != localTerm)
            {
                break;
            }

            overlap = new AppendOverlap(overlap.SkippedCount + 1, overlap.PrevIndex + 1, localTerm);
        }

        return overlap;
    }
}
