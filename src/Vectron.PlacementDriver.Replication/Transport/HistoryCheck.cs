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
    /// <summary>Returns the conflict that an append reveals; null if there is no conflict.</summary>
    public static async ValueTask<HistoryConflict?> FindConflictAsync(
        IRaftEngine engine, AppendEntriesRequest request, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        if (request.Term < engine.Term || request.PrevIndex > commitIndex)
        {
            return null;
        }

        // Logs that agree on an entry also agree on all earlier entries, so it is enough to compare one term. Of the
        // request's entries, use the last one whose index this node has committed.
        var committedCount = (int)Math.Min(commitIndex - request.PrevIndex, request.Entries.Count);
        var term = committedCount == 0 ? request.PrevTerm : request.Entries[committedCount - 1].Term;
        var index = request.PrevIndex + committedCount;
        if (await FindConflictAsync(engine, index, term, leaderNodeId, cancellationToken) is { } conflict)
        {
            return conflict;
        }

        return committedCount == 0
            ? null
            : await FindContentConflictAsync(engine, request, committedCount, leaderNodeId, cancellationToken);
    }

    /// <summary>Returns the conflict that a snapshot reveals; null if there is no conflict.</summary>
    public static ValueTask<HistoryConflict?> FindConflictAsync(IRaftEngine engine, SnapshotHeader header, ulong leaderNodeId, CancellationToken cancellationToken) =>
        header.Term < engine.Term ? default : FindConflictAsync(engine, header.SnapshotIndex, header.SnapshotTerm, leaderNodeId, cancellationToken);

    /// <summary>
    /// Whether a snapshot beyond the commit index is known to continue this node's history. That is true if the log
    /// contains the snapshot's last entry, or ends with an earlier entry of the same term.
    /// </summary>
    public static async ValueTask<bool> IsContinuationAsync(IRaftEngine engine, SnapshotHeader header, CancellationToken cancellationToken) =>
        engine.LastIndex == 0 || await ReadTermAsync(engine, Math.Min(engine.LastIndex, header.SnapshotIndex), cancellationToken) == header.SnapshotTerm;

    // Checks whether the leader's entry can have this term, given that terms never decrease within a log.
    // - At the commit index, the term must equal the local entry's term.
    // - After the commit index, the term must be at least the term of the last committed entry.
    // - Before the commit index, the term must be at most the local term. A lower term is no conflict, because the log
    //   returns the snapshot's term for every entry that a snapshot has replaced.
    private static async ValueTask<HistoryConflict?> FindConflictAsync(
        IRaftEngine engine, long index, long term, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        var localTerm = await ReadTermAsync(engine, Math.Min(index, commitIndex), cancellationToken);
        var isTermTooHigh = index <= commitIndex && term > localTerm;
        var isTermTooLow = index >= commitIndex && term < localTerm;
        var isTermPossible = !isTermTooHigh && !isTermTooLow;
        if (index <= 0 || isTermPossible)
        {
            return null;
        }

        var commitTerm = await ReadTermAsync(engine, commitIndex, cancellationToken);
        return new HistoryConflict(commitIndex, commitTerm, leaderNodeId, index, term);
    }

    // Compares the entries' bytes, because equal terms are not enough. A node that lost its vote record can help elect
    // a second leader in the same term. The two leaders' entries then differ only in content.
    private static async ValueTask<HistoryConflict?> FindContentConflictAsync(
        IRaftEngine engine, AppendEntriesRequest request, int count, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var localCopy = new AppendEntriesRequest();
        var isInLog = await engine.ReadEntriesAsync(request.PrevIndex + 1, request.PrevIndex + count, localCopy, cancellationToken);
        if (!isInLog)
        {
            return null;
        }

        for (var i = 0; i < localCopy.Entries.Count; i++)
        {
            if (localCopy.Entries[i].Data != request.Entries[i].Data)
            {
                var commitIndex = engine.CommitIndex;
                return new HistoryConflict(
                    commitIndex, await ReadTermAsync(engine, commitIndex, cancellationToken), leaderNodeId, request.PrevIndex + 1 + i, request.Entries[i].Term);
            }
        }

        return null;
    }

    // Index 0 is the position before the first entry, and has term 0.
    private static async ValueTask<long> ReadTermAsync(IRaftEngine engine, long index, CancellationToken cancellationToken) =>
        index == 0 ? 0 : (await engine.ReadTermsAsync(index, index, cancellationToken))[0];
}
