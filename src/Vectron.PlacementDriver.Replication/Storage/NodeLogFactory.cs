using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>Opens a data directory's log. The first release's log is converted first.</summary>
internal static class NodeLogFactory
{
    /// <summary>Opens the log, or creates it. No entries are applied yet.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="stateMachine">The state machine, already restored.</param>
    /// <param name="options">The node's options.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before a follower's entries are written; may be null.</param>
    /// <param name="time">The clock for timing disk writes; null for the system clock.</param>
    /// <exception cref="DataDirectoryException">The log is damaged, or cannot be converted.</exception>
    public static INodeLog Open(
        DataDirectory directory, ReplicatedStateMachine stateMachine, ReplicationOptions options, ILogger logger,
        Func<CancellationToken, Task>? beforeFlush = null, TimeProvider? time = null)
    {
        // Without a marker, the node has neither voted nor stored an entry, so there is nothing to convert.
        if (directory.HasMarker && !LogSegments.HasSegments(directory.LogPath))
        {
            LogConversion.Run(directory, stateMachine, logger);
        }

        var disk = new DiskMonitor(options, time ?? TimeProvider.System, logger);
        var log = SegmentLog.Open(directory, stateMachine, disk, logger, beforeFlush);
        DeleteLegacyLog(directory);
        return log;
    }

    // Deletes the legacy log and its seal (the file that records where that log ends), or what a crash left of them.
    // The data directory is flushed first, so that the new log is certain to exist on disk before anything is deleted.
    private static void DeleteLegacyLog(DataDirectory directory)
    {
        if (File.Exists(directory.SealPath) || Directory.Exists(directory.LegacyLogPath))
        {
            DurableFile.SynchronizeDirectory(directory.Path);
            File.Delete(directory.SealPath);
            DurableFile.DeleteDirectory(directory.LegacyLogPath);
        }
    }
}
