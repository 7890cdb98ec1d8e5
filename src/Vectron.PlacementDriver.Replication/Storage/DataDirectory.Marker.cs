using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Keeps a node that has lost files from starting as if it were new. A marker file records that the log and the member
/// list were created, and <see cref="Open"/> fails if they are gone.
/// </summary>
internal sealed partial class DataDirectory
{
    private const string MarkerKind = "vectron-marker";

    // The marker has this version instead of FileVersion when the log is in the segment format, which the driver's
    // first release cannot read. The higher number makes that release stop with a clear error.
    private const int SegmentLogMarkerVersion = 2;

    /// <summary>Whether <see cref="UpdateMarker"/> was ever called.</summary>
    public bool HasMarker => File.Exists(MarkerPath);

    private string MarkerPath => System.IO.Path.Combine(Path, "marker.json");

    /// <summary>
    /// Updates the marker file. It records that the log exists and which format it has. If
    /// <paramref name="hasMembers"/> is true, it also records that the member list exists. That is never taken back.
    /// </summary>
    public void UpdateMarker(bool hasMembers)
    {
        var existingMarker = ReadMarker();
        var hadMembers = existingMarker is { HasMembers: true };
        var hasSegments = LogSegments.HasSegments(LogPath);
        var marker = new DirectoryMarker(HasMembers: hasMembers || hadMembers, hasSegments);
        if (marker == existingMarker)
        {
            return;
        }

        // The files must be on disk before the marker says that they exist.
        var logFolder = Directory.Exists(LogPath) ? LogPath : LegacyLogPath;
        DurableFile.SynchronizeDirectory(logFolder);
        DurableFile.SynchronizeDirectory(Path);

        var version = hasSegments ? SegmentLogMarkerVersion : FileVersion;
        ChecksummedFile.Write(MarkerPath, MarkerKind, version, marker, StorageJson.Default.DirectoryMarker);
    }

    private DirectoryMarker? ReadMarker()
    {
        if (!HasMarker)
        {
            return null;
        }

        return ChecksummedFile.Read(
            MarkerPath, MarkerKind, maxVersion: SegmentLogMarkerVersion, StorageJson.Default.DirectoryMarker);
    }

    private void ThrowIfFilesAreLost()
    {
        var marker = ReadMarker();
        if (marker is null)
        {
            ThrowIfMarkerLost();
            return;
        }

        RequireFile(IdentityPath);
        RequireLog();
        if (marker.HasMembers)
        {
            RequireFile(MembersPath);
        }
    }

    // A node writes the marker before it votes or acknowledges anything. The files checked here are created only after
    // the marker, so if any of them exists without a marker, the marker was lost.
    private void ThrowIfMarkerLost()
    {
        var hasData = File.Exists(MembersPath)
            || LogSegments.HasContent(LogPath)
            || LogFiles.HasEntries(LegacyLogPath)
            || SnapshotStore.HasSnapshots(SnapshotPath);
        if (hasData)
        {
            throw CreateMissingFileException(MarkerPath);
        }
    }

    private void RequireLog()
    {
        if (LogSegments.HasSegments(LogPath))
        {
            return;
        }

        var hasLegacyFiles = Directory.Exists(LegacyLogPath) || File.Exists(SealPath);
        if (!hasLegacyFiles)
        {
            throw CreateMissingFileException(LogPath);
        }

        RequireFile(SealPath);
        LogFiles.ThrowIfIncomplete(LegacyLogPath);
    }

    private void RequireFile(string path)
    {
        if (!File.Exists(path))
        {
            throw CreateMissingFileException(path);
        }
    }

    private DataDirectoryException CreateMissingFileException(string path) => new(
        $"data directory {Path} has lost {path}: starting without it could lose acknowledged writes. Restore what is missing, " +
        "or, if the cluster has a majority without this node, empty the directory and readmit the node");
}
