using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Describes which entries in an append request are already in this node's log. These entries must be skipped, because
/// DotNext writes the entries that it is given and truncates the rest of the log without checking for a conflict. A
/// repeated or late request would otherwise remove acknowledged entries.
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
        var overlap = new AppendOverlap(0, request.PrevIndex, request.PrevTerm);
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

        var commitTerm = (await engine.ReadTermsAsync(commitIndex, commitIndex, cancellationToken))[0];
        var skipped = (int)Math.Min(commitIndex - request.PrevIndex, request.Entries.Count);
        return new AppendOverlap(skipped, commitIndex, commitTerm);
    }

    private static async ValueTask<AppendOverlap> SkipMatchingAsync(
        IRaftEngine engine, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var (skipped, index, term) = overlap;
        var lastIndex = Math.Min(engine.LastIndex, index + request.Entries.Count - skipped);
        if (lastIndex <= index)
        {
            return overlap;
        }

        var terms = await engine.ReadTermsAsync(index + 1, lastIndex, cancellationToken);

        // Index 0 is the position before the first entry, and has term 0.
        var prevTerm = index == 0 ? 0 : (await engine.ReadTermsAsync(index, index, cancellationToken))[0];
        if (prevTerm != term)
        {
            return overlap; // The previous entry does not match, so DotNext refuses the whole request.
        }

        // Skip each entry whose term equals the local term at its index, and stop at the first difference.
        for (var i = 0; i < terms.Length && terms[i] == request.Entries[skipped].Term; i++)
        {
            (skipped, index, term) = (skipped + 1, index + 1, terms[i]);
        }

        return new AppendOverlap(skipped, index, term);
    }
}
