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
    public ValueTask<bool> TryCopyEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken) =>
        applier.IsStopped
            ? throw new OperationCanceledException("the log is closed")
            : ReadAsync(new EntryCopier(request), firstIndex, lastIndex, cancellationToken);

    /// <inheritdoc/>
    public new async ValueTask<TResult> ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(startIndex);
        LogEntry[] entries;
        IRaftLogEntry? snapshot = null;
        long snapshotIndex = 0;
        bool isFromDisk;
        lock (sync)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(endIndex, content.LastIndex);
            if (NeedsSnapshot(startIndex, reader))
            {
                var newestSnapshot = stateMachine.Snapshot!;
                (snapshot, snapshotIndex, startIndex) = (newestSnapshot, newestSnapshot.Index, newestSnapshot.Index + 1);
            }

            var lastIndex = reader.LogEntryMetadataOnly
                ? endIndex
                : Math.Min(endIndex, startIndex + INodeLog.MaxEntriesPerRead - 1);
            entries = content.GetRange(startIndex, lastIndex);
            isFromDisk = Array.Exists(entries, entry => entry.IsOnDiskOnly);
            if (isFromDisk)
            {
                segments.BeginReading();
            }
        }

        try
        {
            return await (snapshot is null
                ? reader.ReadAsync<LogEntry, LogEntry[]>(entries, snapshotIndex: null, cancellationToken)
                : reader.ReadAsync<IRaftLogEntry, IRaftLogEntry[]>([snapshot, .. entries], snapshotIndex, cancellationToken));
        }
        finally
        {
            if (isFromDisk)
            {
                segments.EndReading();
            }
        }
    }

    private bool NeedsSnapshot<TResult>(long startIndex, ILogEntryConsumer<IRaftLogEntry, TResult> reader)
    {
        if (startIndex < content.BaseIndex)
        {
            return true;
        }

        // The base index is the last index that a snapshot has replaced. The log keeps only that entry's term, so a
        // reader that also wants the payload gets the snapshot.
        return startIndex == content.BaseIndex && startIndex > 0 && !reader.LogEntryMetadataOnly;
    }
}
