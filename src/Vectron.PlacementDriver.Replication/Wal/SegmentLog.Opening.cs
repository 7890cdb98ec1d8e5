using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Opens and verifies the log.</summary>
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
            // A new directory has no end marker yet. So the end marker counts as lost only if the directory's own
            // marker file or a snapshot shows that the directory was used before.
            var isEndMarkerLost = endMarker.IsUnknown && (directory.HasMarker || stateMachine.Snapshot is not null);
            segments = LogSegments.Open(folder, isEndMarkerLost ? null : endMarker.Position, content, logger);
            segments.EnsureFolder = directory.EnsureFolder;
            var snapshotIndex = stateMachine.Snapshot?.Index ?? 0;
            if (snapshotIndex < content.BaseIndex)
            {
                throw DataDirectoryException.CreateForDamage(
                    $"entries {snapshotIndex + 1} to {content.BaseIndex} are missing: either the log in {folder} has lost its oldest file, or " +
                    $"{directory.SnapshotPath} has lost its newest snapshot");
            }

            if (isEndMarkerLost && LogSegments.HasContent(folder))
            {
                StorageLog.EndUnknown(logger, endMarkerPath, content.LastIndex);
            }

            if (endMarker.IsUnknown)
            {
                endMarker.Advance(segments.EndPosition, commitIndex: 0);
                endMarker.FlushToDisk();
            }

            return new SegmentLog(folder, content, segments, endMarker, stateMachine, disk, new LogCleaner(stateMachine, logger), beforeFlush);
        }
        catch
        {
            segments?.Dispose();
            endMarker.Dispose();
            throw;
        }
    }

    // DotNext's base class needs a folder for its own log, which is never used. The folder is recreated on every open.
    private static string RecreateUnusedFolder(string folder)
    {
        var unused = Path.Combine(folder, "unused");
        DurableFile.DeleteDirectory(unused);
        return Directory.CreateDirectory(unused).FullName;
    }
}
