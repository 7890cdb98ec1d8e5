using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Compares what a leader sends with this node's committed entries. Raft guarantees that every leader has all committed
/// entries, but only as long as no node forgets what it has acknowledged.
/// </summary>
internal static class HistoryCheck
{
    /// <summary>Returns the conflict that an append shows; null if there is no conflict.</summary>
    public static async ValueTask<HistoryConflict?> FindAsync(
        IRaftEngine log, AppendEntriesRequest request, ulong leader, CancellationToken cancellationToken)
    {
        var commit = log.CommitIndex;
        if (request.Term < log.Term || request.PrevIndex > commit)
        {
            return null;
        }

        // Logs that agree on an entry also agree on all earlier entries, so compare only the term of the last committed
        // entry.
        var committed = (int)Math.Min(commit - request.PrevIndex, request.Entries.Count);
        var term = committed == 0 ? request.PrevTerm : request.Entries[committed - 1].Term;
        return await FindAsync(log, request.PrevIndex + committed, term, leader, cancellationToken)
            ?? (committed == 0 ? null : await CompareContentAsync(log, request, committed, leader, cancellationToken));
    }

    /// <summary>Returns the conflict that a snapshot shows; null if there is no conflict.</summary>
    public static ValueTask<HistoryConflict?> FindAsync(IRaftEngine log, SnapshotHeader header, ulong leader, CancellationToken cancellationToken) =>
        header.Term < log.Term ? default : FindAsync(log, header.SnapshotIndex, header.SnapshotTerm, leader, cancellationToken);

    /// <summary>
    /// Whether a snapshot beyond the commit index is known to continue this node's history. That is true if the log
    /// contains the snapshot's last entry, or ends with an earlier entry of the same term.
    /// </summary>
    public static async ValueTask<bool> ContinuesAsync(IRaftEngine log, SnapshotHeader header, CancellationToken cancellationToken) =>
        log.LastIndex == 0 || await TermAtAsync(log, Math.Min(log.LastIndex, header.SnapshotIndex), cancellationToken) == header.SnapshotTerm;

    // Terms never decrease within a log. For an entry that a snapshot has replaced, the log returns the snapshot's term, which is
    // only an upper bound.
    private static async ValueTask<HistoryConflict?> FindAsync(IRaftEngine log, long index, long term, ulong leader, CancellationToken cancellationToken)
    {
        var commit = log.CommitIndex;
        var local = await TermAtAsync(log, Math.Min(index, commit), cancellationToken);
        return index > 0 && ((index <= commit && term > local) || (index >= commit && term < local))
            ? new HistoryConflict(commit, await TermAtAsync(log, commit, cancellationToken), leader, index, term)
            : null;
    }

    // A node that lost its vote record can help elect a second leader in the same term. The two leaders' entries then
    // differ only in content.
    private static async ValueTask<HistoryConflict?> CompareContentAsync(
        IRaftEngine log, AppendEntriesRequest request, int count, ulong leader, CancellationToken cancellationToken)
    {
        var local = new AppendEntriesRequest();
        var isInLog = await log.ReadEntriesAsync(request.PrevIndex + 1, request.PrevIndex + count, local, cancellationToken);
        for (var i = 0; isInLog && i < local.Entries.Count; i++)
        {
            if (local.Entries[i].Data != request.Entries[i].Data)
            {
                var commit = log.CommitIndex;
                return new HistoryConflict(
                    commit, await TermAtAsync(log, commit, cancellationToken), leader, request.PrevIndex + 1 + i, request.Entries[i].Term);
            }
        }

        return null;
    }

    private static async ValueTask<long> TermAtAsync(IRaftEngine log, long index, CancellationToken cancellationToken) =>
        index == 0 ? 0 : (await log.ReadTermsAsync(index, index, cancellationToken))[0];
}
