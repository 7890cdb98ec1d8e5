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
    public static async ValueTask<HistoryConflict?> FindAppendConflictAsync(
        IRaftEngine engine, AppendEntriesRequest request, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        var isLeaderOutdated = request.Term < engine.Term;
        var startsBeyondCommitIndex = request.PrevIndex > commitIndex;
        if (isLeaderOutdated || startsBeyondCommitIndex)
        {
            return null;
        }

        // Count the request's entries at indexes that this node has already committed.
        var committedCount = (int)Math.Min(commitIndex - request.PrevIndex, request.Entries.Count);
        if (committedCount == 0)
        {
            // Only the entry before the request's entries can be compared.
            return await FindTermConflictAsync(
                engine, request.PrevIndex, request.PrevTerm, leaderNodeId, cancellationToken);
        }

        // Compare the term of the last committed entry only: logs that agree on it also agree on the earlier terms.
        var lastIndex = request.PrevIndex + committedCount;
        var lastTerm = request.Entries[committedCount - 1].Term;
        return await FindTermConflictAsync(engine, lastIndex, lastTerm, leaderNodeId, cancellationToken)
            ?? await FindContentConflictAsync(engine, request, committedCount, leaderNodeId, cancellationToken);
    }

    /// <summary>Returns the conflict that a snapshot reveals; null if there is no conflict.</summary>
    public static ValueTask<HistoryConflict?> FindSnapshotConflictAsync(
        IRaftEngine engine, SnapshotHeader header, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var isLeaderOutdated = header.Term < engine.Term;
        if (isLeaderOutdated)
        {
            return ValueTask.FromResult<HistoryConflict?>(null);
        }

        return FindTermConflictAsync(
            engine, header.SnapshotIndex, header.SnapshotTerm, leaderNodeId, cancellationToken);
    }

    /// <summary>
    /// Whether a snapshot beyond the commit index is known to continue this node's history. That is true if the log
    /// is empty, contains the snapshot's last entry, or ends with an earlier entry of the same term.
    /// </summary>
    public static async ValueTask<bool> IsContinuationAsync(
        IRaftEngine engine, SnapshotHeader header, CancellationToken cancellationToken)
    {
        var isLogEmpty = engine.LastIndex == 0;
        if (isLogEmpty)
        {
            return true;
        }

        // If the log reaches the snapshot's last entry, compare that entry. Otherwise compare the log's last entry.
        var indexToCompare = Math.Min(engine.LastIndex, header.SnapshotIndex);
        var localTerm = await ReadTermAsync(engine, indexToCompare, cancellationToken);
        return localTerm == header.SnapshotTerm;
    }

    /// <summary>Reads the term of one entry in this node's log.</summary>
    public static async ValueTask<long> ReadTermAsync(
        IRaftEngine engine, long index, CancellationToken cancellationToken)
    {
        // Index 0 is the position before the first entry, and has term 0.
        if (index == 0)
        {
            return 0;
        }

        var terms = await engine.ReadTermsAsync(index, index, cancellationToken);
        return terms[0];
    }

    // The leader's log has an entry with this index and term. Returns a conflict if the committed entries rule it out.
    private static async ValueTask<HistoryConflict?> FindTermConflictAsync(
        IRaftEngine engine, long entryIndex, long entryTerm, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var commitIndex = engine.CommitIndex;
        bool isTermPossible;
        if (entryIndex > commitIndex)
        {
            // Terms never decrease within a log.
            isTermPossible = entryTerm >= await ReadTermAsync(engine, commitIndex, cancellationToken);
        }
        else if (entryIndex == commitIndex)
        {
            isTermPossible = entryTerm == await ReadTermAsync(engine, entryIndex, cancellationToken);
        }
        else
        {
            // The terms should be equal here too. But if a snapshot has replaced the entry, the log reports the
            // snapshot's term for it, which may be higher.
            isTermPossible = entryTerm <= await ReadTermAsync(engine, entryIndex, cancellationToken);
        }

        var isBeforeFirstEntry = entryIndex <= 0;
        if (isBeforeFirstEntry || isTermPossible)
        {
            return null;
        }

        var commitTerm = await ReadTermAsync(engine, commitIndex, cancellationToken);
        return new HistoryConflict(commitIndex, commitTerm, leaderNodeId, entryIndex, entryTerm);
    }

    // Compares the entries' bytes, because equal terms are not enough. A node that lost its vote record can help elect
    // a second leader in the same term. The two leaders' entries then differ only in content.
    private static async ValueTask<HistoryConflict?> FindContentConflictAsync(
        IRaftEngine engine, AppendEntriesRequest request, int count, ulong leaderNodeId, CancellationToken cancellationToken)
    {
        var firstIndex = request.PrevIndex + 1;
        var lastIndex = request.PrevIndex + count;

        // The engine reads entries only into a request. This request is never sent.
        var localCopy = new AppendEntriesRequest();
        var isInLog = await engine.ReadEntriesAsync(firstIndex, lastIndex, localCopy, cancellationToken);
        if (!isInLog)
        {
            return null; // A snapshot has replaced the entries, so they cannot be compared.
        }

        for (var i = 0; i < localCopy.Entries.Count; i++)
        {
            var leaderEntry = request.Entries[i];
            if (localCopy.Entries[i].Data != leaderEntry.Data)
            {
                var commitIndex = engine.CommitIndex;
                var commitTerm = await ReadTermAsync(engine, commitIndex, cancellationToken);
                return new HistoryConflict(commitIndex, commitTerm, leaderNodeId, firstIndex + i, leaderEntry.Term);
            }
        }

        return null;
    }
}
