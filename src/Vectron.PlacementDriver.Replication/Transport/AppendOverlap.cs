using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Describes the part of an append that this node already has, so that it is not written again. DotNext writes the
/// entries that it is given and truncates the rest of the log without checking for a conflict, so a repeated or late
/// append would remove acknowledged entries. Two kinds of entries are skipped: those with a matching index and term
/// (log matching), and those up to the commit index, which every newer leader has (leader completeness).
/// <see cref="HistoryCheck"/> verifies that the leader really has the committed entries.
/// </summary>
/// <param name="Skipped">The number of entries in the request that this node already has.</param>
/// <param name="PrevIndex">The index before the first entry that is missing here.</param>
/// <param name="PrevTerm">That index's term.</param>
internal readonly record struct AppendOverlap(int Skipped, long PrevIndex, long PrevTerm)
{
    /// <summary>Compares a request with the log. Nothing else may append meanwhile.</summary>
    public static async ValueTask<AppendOverlap> FindAsync(
        IRaftEngine log, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        var overlap = new AppendOverlap(0, request.PrevIndex, request.PrevTerm);
        if (request.Term < log.Term || request.PrevIndex >= log.LastIndex)
        {
            return overlap;
        }

        overlap = await SkipCommittedAsync(log, request, overlap, cancellationToken);
        return await SkipEqualAsync(log, request, overlap, cancellationToken);
    }

    private static async ValueTask<AppendOverlap> SkipCommittedAsync(
        IRaftEngine log, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var commit = log.CommitIndex;
        if (request.PrevIndex >= commit)
        {
            return overlap;
        }

        var commitTerm = (await log.ReadTermsAsync(commit, commit, cancellationToken))[0];
        var skipped = (int)Math.Min(commit - request.PrevIndex, request.Entries.Count);
        return new AppendOverlap(skipped, commit, commitTerm);
    }

    private static async ValueTask<AppendOverlap> SkipEqualAsync(
        IRaftEngine log, AppendEntriesRequest request, AppendOverlap overlap, CancellationToken cancellationToken)
    {
        var (skipped, index, term) = overlap;
        var end = Math.Min(log.LastIndex, index + request.Entries.Count - skipped);
        if (end <= index)
        {
            return overlap;
        }

        var terms = await log.ReadTermsAsync(index + 1, end, cancellationToken);
        var prevTerm = index == 0 ? 0 : (await log.ReadTermsAsync(index, index, cancellationToken))[0];
        if (prevTerm != term)
        {
            return overlap; // The previous entry does not match, so DotNext refuses the whole request.
        }

        for (var i = 0; i < terms.Length && terms[i] == request.Entries[skipped].Term; i++)
        {
            (skipped, index, term) = (skipped + 1, index + 1, terms[i]);
        }

        return new AppendOverlap(skipped, index, term);
    }
}
