using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Opens a data directory's log in either format. It converts the first release's format once the feature level allows
/// that.
/// </summary>
internal static class NodeLogs
{
    /// <summary>Opens the log, or creates it. Nothing is applied yet.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="machine">The state machine, already restored.</param>
    /// <param name="options">The node's options.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before a follower's entries are written; may be null.</param>
    /// <param name="time">Measures the writes; null for the system's clock.</param>
    /// <exception cref="DataDirectoryException">The log is damaged.</exception>
    public static INodeLog Open(
        DataDirectory directory, ReplicatedStateMachine machine, ReplicationOptions options, ILogger logger,
        Func<CancellationToken, Task>? beforeFlush = null, TimeProvider? time = null)
    {
        var disk = new DiskMonitor(options, time ?? TimeProvider.System, logger);
        if (!LogSegments.Exist(directory.LogPath))
        {
            var hasLegacyLog = Directory.Exists(directory.LegacyLogPath);
            if (hasLegacyLog
                ? machine.FeatureLevel < FeatureLevels.SegmentLog || !LogConversion.HasRoom(directory, logger)
                : options.MaxFeatureLevel < FeatureLevels.SegmentLog)
            {
                return DurableLog.Open(directory, machine, disk, options.LogPageSize, logger, beforeFlush);
            }

            if (hasLegacyLog)
            {
                LogConversion.Run(directory, machine, disk, options.LogPageSize, logger);
            }
        }

        var log = SegmentLog.Open(directory, machine, disk, logger, beforeFlush);
        DeleteLegacyLog(directory);
        return log;
    }

    // Deletes the old log, including any leftovers from a crash. The new log's directory entry must be on disk first.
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
