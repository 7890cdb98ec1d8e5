using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Opens and verifies the log.</summary>
internal sealed partial class SegmentLog
{
    /// <summary>Opens the log and checks all of it. Nothing is applied yet.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="machine">The state machine, already restored.</param>
    /// <param name="disk">Measures the writes.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before a follower's entries are written; may be null.</param>
    /// <exception cref="DataDirectoryException">The log is damaged; the message names the file.</exception>
    public static SegmentLog Open(
        DataDirectory directory, ReplicatedStateMachine machine, DiskMonitor disk, ILogger logger, Func<CancellationToken, Task>? beforeFlush = null)
    {
        var folder = Directory.CreateDirectory(directory.LogPath).FullName;
        var content = new LogContent();
        var endPath = Path.Combine(folder, LogEnd.FileName);
        var endMarker = new LogEnd(endPath);
        LogSegments? segments = null;
        try
        {
            var isEndLost = endMarker.IsUnknown && (directory.IsMarked || machine.Snapshot is not null);
            segments = LogSegments.Open(folder, isEndLost ? null : endMarker.Position, content, logger);
            var snapshotIndex = machine.Snapshot?.Index ?? 0;
            if (snapshotIndex < content.BaseIndex)
            {
                throw DataDirectoryException.Damaged(
                    $"entries {snapshotIndex + 1} to {content.BaseIndex} are missing: either the log in {folder} has lost its oldest file, or " +
                    $"{directory.SnapshotPath} has lost its newest snapshot");
            }

            if (isEndLost && LogSegments.HasContent(folder))
            {
                StorageLog.EndUnknown(logger, endPath, content.LastIndex);
            }

            if (endMarker.IsUnknown)
            {
                endMarker.Reach(segments.End, commitIndex: 0);
                endMarker.Synchronize();
            }

            return new SegmentLog(folder, content, segments, endMarker, machine, disk, new LogCleaner(machine, logger), beforeFlush);
        }
        catch
        {
            segments?.Dispose();
            endMarker.Dispose();
            throw;
        }
    }

    // Recreated on every open.
    private static string MakeUnusedFolder(string folder)
    {
        var unused = Path.Combine(folder, "unused");
        DurableFile.DeleteDirectory(unused);
        return Directory.CreateDirectory(unused).FullName;
    }
}
