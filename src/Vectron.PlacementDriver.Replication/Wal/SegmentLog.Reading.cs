using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Reads entries, mostly to send them to followers.</summary>
internal sealed partial class SegmentLog
{
    /// <inheritdoc/>
    public ValueTask<bool> TryCopyEntriesAsync(
        long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        if (applier.IsStopped)
        {
            throw new OperationCanceledException("the log is closed");
        }

        return ReadAsync(new EntryCopier(request), firstIndex, lastIndex, cancellationToken);
    }

    /// <summary>
    /// Passes a range of entries to the reader. If a snapshot has replaced the start of the range, the reader gets the
    /// snapshot and then the entries after it. A long range may be cut short.
    /// </summary>
    /// <remarks>Hides the method of DotNext's base class, whose own log is empty and never used.</remarks>
    public new async ValueTask<TResult> ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(startIndex);
        LogEntry[] entries;
        StoredSnapshot? snapshot = null;
        bool isFromDisk;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            var firstEntryIndex = startIndex;
            if (NeedsSnapshot(startIndex, reader.LogEntryMetadataOnly))
            {
                snapshot = stateMachine.Snapshot!;
                firstEntryIndex = snapshot.Index + 1;
            }

            entries = GetEntriesForOneRead(firstEntryIndex, endIndex, reader.LogEntryMetadataOnly);
            isFromDisk = Array.Exists(entries, entry => entry.IsOnDiskOnly);
            if (isFromDisk)
            {
                segments.BeginReading(); // Keeps the segment files from being deleted during the read.
            }
        }

        try
        {
            if (snapshot is null)
            {
                return await reader.ReadAsync<LogEntry, LogEntry[]>(entries, snapshotIndex: null, cancellationToken);
            }

            return await reader.ReadAsync<IRaftLogEntry, IRaftLogEntry[]>(
                [snapshot, .. entries], snapshot.Index, cancellationToken);
        }
        finally
        {
            if (isFromDisk)
            {
                segments.EndReading();
            }
        }
    }

    private bool NeedsSnapshot(long startIndex, bool isMetadataOnly)
    {
        // The base index is the last index that a snapshot has replaced, or 0 if no entry was replaced.
        if (startIndex < content.BaseIndex)
        {
            return true;
        }

        // The log keeps the term of the last replaced entry, but not its payload.
        var startsAtLastReplacedEntry = content.BaseIndex > 0 && startIndex == content.BaseIndex;
        return startsAtLastReplacedEntry && !isMetadataOnly;
    }

    private LogEntry[] GetEntriesForOneRead(long firstIndex, long lastIndex, bool isMetadataOnly)
    {
        // Only a read of payloads is limited in length.
        if (isMetadataOnly)
        {
            return content.GetRange(firstIndex, lastIndex);
        }

        var lastIndexWithinLimit = firstIndex + INodeLog.MaxEntriesPerRead - 1;
        return content.GetRange(firstIndex, Math.Min(lastIndex, lastIndexWithinLimit));
    }
}
