using System.Diagnostics;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>Appends entries, and protects the log against a power failure while entries are being replaced.</summary>
/// <remarks>
/// <para>The <em>seal</em> (<see cref="LogSeal"/>) is a file that records how much of the log is on disk.</para>
/// <para>A <em>replacement</em> overwrites the end of the log with a leader's entries. The seal records it as open
/// until the new entries are on disk. A restart discards all entries from the start of an open replacement on. A
/// cancelled call or a power failure can leave a replacement open, so every append first finishes any open one.</para>
/// </remarks>
internal sealed partial class DurableLog
{
    ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken cancellationToken) =>
        AppendAsLeaderAsync(entry, cancellationToken);

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        TEntry entry, long startIndex, CancellationToken cancellationToken) =>
        WriteAtIndexAsync(entry, startIndex, cancellationToken);

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken cancellationToken) =>
        AppendAsFollowerAsync(entries, startIndex, skipCommitted, cancellationToken);

    // Appends a leader's own entry at the end of the log.
    private async ValueTask<long> AppendAsLeaderAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        await appendLock.WaitAsync(cancellationToken);
        try
        {
            ThrowIfDiskFull();
            await FinishOpenReplacementAsync(cancellationToken);

            // This node may have lost its leadership, and already have entries from the next leader.
            if (entry.Term < lastTerm)
            {
                throw new StaleTermException(entry.Term, lastTerm);
            }

            var startTimestamp = Stopwatch.GetTimestamp();
            var index = await base.AppendAsync(entry, cancellationToken);
            ReplicationMetrics.WalAppendTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds);
            if (entry is BinaryLogEntry { Context: PendingBatch { TraceSpan: { } trace } })
            {
                Traced.Add(index, trace.Context);
            }

            lastTerm = entry.Term;
            return index;
        }
        finally
        {
            _ = appendLock.Release();
        }
    }

    // Writes one entry or snapshot at an index. An entry replaces the existing entries from that index on.
    private async ValueTask WriteAtIndexAsync<TEntry>(
        TEntry entry, long startIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        await appendLock.WaitAsync(cancellationToken);
        try
        {
            ThrowIfDiskFull();
            await FinishOpenReplacementAsync(cancellationToken);
            if (!entry.IsSnapshot)
            {
                await BeginReplacementIfNeededAsync(startIndex, cancellationToken);
            }

            await base.AppendAsync(entry, startIndex, cancellationToken);
            lastTerm = Math.Max(lastTerm, entry.Term); // Entries of a later term may follow a snapshot.
            await FinishOpenReplacementAsync(cancellationToken);
        }
        finally
        {
            _ = appendLock.Release();
        }
    }

    // Writes the entries that a follower has received, and waits until they are on disk.
    private async ValueTask AppendAsFollowerAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        int replacementCount;
        await appendLock.WaitAsync(cancellationToken);
        try
        {
            await FinishOpenReplacementAsync(cancellationToken);

            // A heartbeat has no entries, so it needs no free space.
            if (entries.RemainingCount > 0)
            {
                ThrowIfDiskFull();
                await BeginReplacementIfNeededAsync(startIndex, cancellationToken);
                var termObserver = new TermObserver<TEntry>(entries);
                await base.AppendAsync(termObserver, startIndex, skipCommitted, cancellationToken);
                lastTerm = termObserver.LastTerm; // The term can fall if entries were replaced.
                await FinishOpenReplacementAsync(cancellationToken);
            }

            // The seal uses this count to notice if another append replaces entries during the flush below.
            replacementCount = seal.ReplacementCount;
        }
        finally
        {
            _ = appendLock.Release();
        }

        // Read these before the flush, because the seal may record only what is on disk.
        var lastIndex = LastEntryIndex;
        var commitIndex = LastCommittedEntryIndex;
        var term = ((IPersistentState)this).Term;

        // Flush even when nothing was new: entries that an earlier, abandoned call appended may not be on disk yet.
        var flushStart = Stopwatch.GetTimestamp();
        await FlushToDiskAsync(cancellationToken);
        seal.Advance(lastIndex, commitIndex, term, replacementCount);
        ReplicationMetrics.WalFlushWaitTime.Record(Stopwatch.GetElapsedTime(flushStart).TotalSeconds);
    }

    // DotNext writes the new entries first and the new end of the log afterwards. After a power failure in between,
    // leftover old entries would follow the new ones. So this method first records on disk where the replacement
    // begins, which lets a restart discard the entries from there on.
    private async ValueTask BeginReplacementIfNeededAsync(long startIndex, CancellationToken cancellationToken)
    {
        var replacesEntries = startIndex <= LastEntryIndex;
        if (replacesEntries)
        {
            // The seal will state that the kept entries are on disk.
            await FlushToDiskAsync(cancellationToken);

            // A leader may send committed entries again, but they are never replaced.
            var lastKeptIndex = Math.Max(startIndex - 1, LastCommittedEntryIndex);
            seal.BeginReplacement(lastKeptIndex);
        }
    }

    // Until a replacement is finished, a restart would discard the appended entries, so they must not be acknowledged.
    private async ValueTask FinishOpenReplacementAsync(CancellationToken cancellationToken)
    {
        if (seal.Current.IsReplacing)
        {
            await FlushToDiskAsync(cancellationToken);
            seal.EndReplacement(LastEntryIndex);
        }
    }
}
