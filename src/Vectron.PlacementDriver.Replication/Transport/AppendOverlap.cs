using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Describes which entries in an append request are already in this node's log. These entries must be skipped, because
/// DotNext writes the entries that it is given and truncates the rest of the log without checking for a conflict. If
/// the log ends at entry 9, a late request with entries 5 and 6 would otherwise remove the acknowledged entries 7 to 9.
/// </summary>
/// <param name="SkippedCount">The number of entries in the request that this node already has.</param>
/// <param name="PrevIndex">Replaces the request's PrevIndex: the remaining entries follow this index.</param>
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

    // Committed entries need no comparison here, because every newer leader has them (Raft's Leader Completeness
    // property). HistoryCheck verifies that the leader really does.
    private static async ValueTask<AppendOverlap> SkipCommittedAsync(
        IRaftEngine engine, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        if (request.PrevIndex >= commitIndex)
        {
            return overlap;
        }

        // The request may end before the commit index. With entries 5 and 6 and a commit index of 8, both entries are
        // skipped, and what remains is an empty append after entry 8.
        var commitTerm = await HistoryCheck.ReadTermAsync(engine, commitIndex, cancellationToken);
        var skipped = (int)Math.Min(commitIndex - request.PrevIndex, request.Entries.Count);
        return new AppendOverlap(skipped, commitIndex, commitTerm);
    }

    // Extends the overlap while the terms agree. Entries with the same index and term are equal (Raft's Log Matching
    // property).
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

        var (skippedCount, lastMatchingIndex, lastMatchingTerm) = overlap;
        foreach (var localTerm in localTerms)
        {
            if (request.Entries[skippedCount].Term != localTerm)
            {
                break;
            }

            skippedCount++;
            lastMatchingIndex++;
            lastMatchingTerm = localTerm;
        }

        return new AppendOverlap(skippedCount, lastMatchingIndex, lastMatchingTerm);
    }
}
