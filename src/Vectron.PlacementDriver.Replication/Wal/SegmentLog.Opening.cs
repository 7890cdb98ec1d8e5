using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// Opens and verifies the log. A small file, the end marker, records how far the log was written, so that a truncated
/// log is noticed.
/// </summary>
internal sealed partial class SegmentLog
{
    /// <summary>Opens and verifies the whole log. No entries are applied yet.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="stateMachine">The state machine, already restored.</param>
    /// <param name="disk">Measures how long disk writes take.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before a follower's entries are written; may be null.</param>
    /// <exception cref="DataDirectoryException">The log is damaged; the message names the file.</exception>
    public static SegmentLog Open(
        DataDirectory directory, ReplicatedStateMachine stateMachine, DiskMonitor disk, ILogger logger, Func<CancellationToken, Task>? beforeFlush = null)
    {
        var folder = Directory.CreateDirectory(directory.LogPath).FullName;
        var content = new LogContent();
        var endMarkerPath = Path.Combine(folder, LogEndMarker.FileName);
        var endMarker = new LogEndMarker(endMarkerPath);
        LogSegments? segments = null;
        try
        {
            // A missing or damaged end marker reads as position 0. That is right only for a new directory.
            var isEndMarkerUnreadable = endMarker.IsUnknown;
            var isEndMarkerLost = isEndMarkerUnreadable && WasUsedBefore(directory, stateMachine);
            long? knownEndPosition = isEndMarkerLost ? null : endMarker.Position;
            segments = LogSegments.Open(folder, knownEndPosition, content, logger);
            segments.EnsureFolder = directory.EnsureFolder; // A callback for when the folder is deleted.
            RequireNoGapAfterSnapshot(stateMachine, content, folder, directory);
            if (isEndMarkerLost && LogSegments.HasContent(folder))
            {
                StorageLog.EndUnknown(logger, endMarkerPath, content.LastIndex);
            }

            if (isEndMarkerUnreadable)
            {
                // Whether new or lost, the marker starts at the end that was just found.
                endMarker.AdvancePosition(segments.EndPosition);
                endMarker.FlushToDisk();
            }

            var cleaner = new LogCleaner(stateMachine, logger);
            return new SegmentLog(folder, content, segments, endMarker, stateMachine, disk, cleaner, beforeFlush);
        }
        catch
        {
            segments?.Dispose();
            endMarker.Dispose();
            throw;
        }
    }

    // HasMarker refers to the data directory's marker.json, not to the end marker.
    private static bool WasUsedBefore(DataDirectory directory, ReplicatedStateMachine stateMachine) =>
        directory.HasMarker || stateMachine.Snapshot is not null;

    private static void RequireNoGapAfterSnapshot(
        ReplicatedStateMachine stateMachine, LogContent content, string folder, DataDirectory directory)
    {
        // The log's first entry follows BaseIndex, so the snapshot must reach at least that far.
        var snapshotIndex = stateMachine.Snapshot?.Index ?? 0;
        if (snapshotIndex < content.BaseIndex)
        {
            throw DataDirectoryException.CreateForDamage(
                $"entries {snapshotIndex + 1} to {content.BaseIndex} are missing: "
                + $"either the log in {folder} has lost its oldest file, or "
                + $"{directory.SnapshotPath} has lost its newest snapshot");
        }
    }
}
