using Microsoft.Extensions.Logging;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Log messages about storage. Event ids: Transport 2000-2099, Storage 2100-2199, consensus 2200-2299.
/// </summary>
internal static partial class StorageLog
{
    [LoggerMessage(2100, LogLevel.Information, "Snapshot of index {Index}, term {Term} is on disk: {Bytes} bytes")]
    public static partial void SnapshotSaved(ILogger logger, long index, long term, long bytes);

    [LoggerMessage(2101, LogLevel.Error, "Snapshot of index {Index} could not be written; the log will keep growing until a snapshot succeeds")]
    public static partial void SnapshotFailed(ILogger logger, Exception exception, long index);

    [LoggerMessage(2102, LogLevel.Information, "State restored from {Path}: index {Index}, term {Term}")]
    public static partial void SnapshotRestored(ILogger logger, string path, long index, long term);

    [LoggerMessage(2103, LogLevel.Information, "Installed the leader's snapshot: index {Index}, term {Term}")]
    public static partial void SnapshotInstalled(ILogger logger, long index, long term);

    /// <summary>Reports that a damaged checkpoint file was repaired.</summary>
    [LoggerMessage(2105, LogLevel.Error, "{Path} was damaged and has been repaired: it recorded entry {Found} as the end of the log, but entries up to {Known} were stored")]
    public static partial void CheckpointMended(ILogger logger, string path, long found, long known);

    /// <summary>Warns that a new data directory is next to the data directories of other nodes.</summary>
    [LoggerMessage(2106, LogLevel.Warning,
        "{Path} is new: this node starts without any data. The same folder holds the data of {Neighbours}. If this is another node's volume, " +
        "stop this node and correct -node-id or the volume")]
    public static partial void NeighboursFound(ILogger logger, string path, string neighbours);

    [LoggerMessage(2107, LogLevel.Information,
        "{Path}: the node stopped while it was replacing the entries that follow entry {Index}. The log now ends at that entry, and the leader will resend the rest")]
    public static partial void ReplacementInterrupted(ILogger logger, string path, long index);

    [LoggerMessage(2104, LogLevel.Information, "Members as of log index {Version}: {Members}")]
    public static partial void MembersChanged(ILogger logger, long version, string members);

    [LoggerMessage(2108, LogLevel.Warning, "{Path}: the last write was incomplete, and {Bytes} bytes of it were removed. None of that write had been acknowledged")]
    public static partial void IncompleteWriteRemoved(ILogger logger, string path, int bytes);

    [LoggerMessage(2109, LogLevel.Information, "The log was converted to the new format (entries: {Count}, starting after index {Index})")]
    public static partial void LogConverted(ILogger logger, long count, long index);

    [LoggerMessage(2111, LogLevel.Warning,
        "A write to the log took {Milliseconds} ms, and should take less than {Limit} ms. Use a faster disk, or raise the election timeouts")]
    public static partial void SlowWrite(ILogger logger, long milliseconds, long limit);

    [LoggerMessage(2117, LogLevel.Warning,
        "A write to the log took {Milliseconds} ms, " +
        "mostly because this node waited for a processor or for garbage collection")]
    public static partial void InterruptedWrite(ILogger logger, long milliseconds);

    [LoggerMessage(2112, LogLevel.Warning,
        "{Path} was missing or damaged and has been recreated. The log is intact up to entry {Index}, but later entries may have been lost")]
    public static partial void EndUnknown(ILogger logger, string path, long index);

    [LoggerMessage(2113, LogLevel.Error, "A file that the log no longer needs could not be deleted; deletion will be retried after the next snapshot: {Reason}")]
    public static partial void NotDeleted(ILogger logger, string reason);

    [LoggerMessage(2114, LogLevel.Error,
        "{Path} was deleted or emptied while this node was running. The node has written its data again from memory, and nothing is lost. " +
        "Stop the job that changes the data directory: its *.log files hold the cluster's state")]
    public static partial void FilesRestored(ILogger logger, string path);

    [LoggerMessage(2115, LogLevel.Critical,
        "{Path} was deleted or emptied while this node was running, and cannot be written again: {Reason}. This node cannot start again. " +
        "Run 'vectron-pd backup FILE' now, before any node stops")]
    public static partial void FilesNotRestored(ILogger logger, string path, string reason);

    [LoggerMessage(2116, LogLevel.Warning,
        "Data directory {Path} or its identity file was deleted. This node is stopping, so it does not restore it")]
    public static partial void DirectoryDiscarded(ILogger logger, string path);
}
