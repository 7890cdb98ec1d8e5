using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// A node's data directory. Once opened, the directory is locked, writable and complete, and belongs to this node.
/// </summary>
internal sealed class DataDirectory : IDisposable
{
    private const int Version = 1;

    // Marks a directory with a segment log. The first release cannot read that log, and reports a clear error when it
    // sees this unknown version.
    private const int MarkerVersion = 2;

    private const string IdentityKind = "vectron-identity";
    private const string MarkerKind = "vectron-marker";
    private const string UidKind = "vectron-cluster";
    private const string VerdictKind = "vectron-verdict";

    private readonly DirectoryLock directoryLock;

    private DataDirectory(string path, DirectoryLock directoryLock)
    {
        Path = path;
        this.directoryLock = directoryLock;
    }

    /// <summary>The folder <c>node-&lt;id&gt;</c>.</summary>
    public string Path { get; }

    /// <summary>The node and cluster that the directory belongs to.</summary>
    public DirectoryIdentity Identity { get; private set; } = null!;

    /// <summary>
    /// The names of sibling directories that belong to other nodes and are not in use. They suggest that another
    /// node's volume was mounted by mistake. Empty unless this directory is new.
    /// </summary>
    public string Neighbours { get; private set; } = string.Empty;

    /// <summary>The cluster's random id, once the node has learned it.</summary>
    public string? LearnedClusterUid { get; private set; }

    /// <summary>The log's folder.</summary>
    public string LogPath => System.IO.Path.Combine(Path, "log");

    /// <summary>The temporary folder into which the first release's log is converted.</summary>
    public string UnfinishedLogPath => LogPath + DurableFile.UnfinishedSuffix;

    /// <summary>The folder of a log that is still in the format of the first release.</summary>
    public string LegacyLogPath => System.IO.Path.Combine(Path, "wal");

    /// <summary>The snapshots' folder.</summary>
    public string SnapshotPath => System.IO.Path.Combine(Path, "snapshots");

    /// <summary>The member list.</summary>
    public string MembersPath => System.IO.Path.Combine(Path, "members.json");

    /// <summary>The file that redundantly records the node's vote and where the legacy log ends.</summary>
    public string SealPath => System.IO.Path.Combine(Path, "log.seal");

    /// <summary>The record of a conflict with the leader's history.</summary>
    public string ConflictPath => System.IO.Path.Combine(Path, "conflict.json");

    private string IdentityPath => IdentityPathIn(Path);

    private string MarkerPath => System.IO.Path.Combine(Path, "marker.json");

    private string VerdictPath => System.IO.Path.Combine(Path, "verdict.json");

    private string UidPath => System.IO.Path.Combine(Path, "cluster.json");

    /// <summary>Opens a node's folder and creates it if it does not exist.</summary>
    /// <exception cref="DataDirectoryException">
    /// The folder is in use, not writable, incomplete or damaged, or belongs to another node.
    /// </exception>
    public static DataDirectory Open(string root, ulong clusterNumber, ulong nodeId)
    {
        var path = PathIn(System.IO.Path.GetFullPath(root), nodeId);
        try
        {
            _ = Directory.CreateDirectory(path);
            DurableFile.SynchronizeDirectory(System.IO.Path.GetDirectoryName(path)!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DataDirectoryException($"data directory {path} cannot be created: {(File.Exists(root) ? $"{root} is a file" : e.Message)}", e);
        }

        var directory = new DataDirectory(path, DirectoryLock.Acquire(path));
        try
        {
            directory.Prepare(clusterNumber, nodeId);
            return directory;
        }
        catch (Exception e)
        {
            directory.Dispose();
            throw Explain(path, e);
        }
    }

    /// <summary>
    /// Turns a disk error from opening a directory into a message about that directory. Other errors are returned unchanged.
    /// </summary>
    public static Exception Explain(string path, Exception failure) => failure is IOException or UnauthorizedAccessException
        ? new DataDirectoryException($"data directory {path} cannot be used: {failure.Message}", failure)
        : failure;

    /// <summary>
    /// Updates the marker file. It records that the log exists and which format it has. If
    /// <paramref name="hasMembers"/> is true, it also records that the member list exists.
    /// </summary>
    public void Mark(bool hasMembers)
    {
        var known = ReadMarker();
        var marker = new DirectoryMarker(hasMembers || known is { HasMembers: true }, LogSegments.Exist(LogPath));
        if (marker == known)
        {
            return;
        }

        DurableFile.SynchronizeDirectory(Directory.Exists(LogPath) ? LogPath : LegacyLogPath);
        DurableFile.SynchronizeDirectory(Path);
        CheckedFile.Write(
            MarkerPath, MarkerKind, marker.HasSegments ? MarkerVersion : Version, marker, StorageJson.Default.DirectoryMarker);
    }

    /// <summary>Whether <see cref="Mark"/> was ever called.</summary>
    public bool IsMarked => File.Exists(MarkerPath);

    /// <summary>Binds this directory to the cluster with this random id.</summary>
    /// <exception cref="DataDirectoryException">The directory holds another cluster's data.</exception>
    public void LearnClusterUid(string uid)
    {
        if (LearnedClusterUid is null)
        {
            CheckedFile.Write(UidPath, UidKind, Version, new ClusterUid(uid), StorageJson.Default.ClusterUid);
            LearnedClusterUid = uid;
        }
        else if (LearnedClusterUid != uid)
        {
            throw DataDirectoryException.Damaged($"{UidPath} belongs to cluster {LearnedClusterUid}, but the log belongs to cluster {uid}");
        }
    }

    /// <summary>Records durably that this directory's state differs from the majority's. The node will refuse to start with it.</summary>
    public void Quarantine(StateMismatch mismatch) =>
        CheckedFile.Write(VerdictPath, VerdictKind, Version, mismatch, StorageJson.Default.StateMismatch);

    /// <inheritdoc />
    public void Dispose() => directoryLock.Dispose();

    /// <summary>The folder of a node in <c>-data-dir</c>.</summary>
    public static string PathIn(string root, ulong nodeId) => System.IO.Path.Combine(root, $"node-{nodeId}");

    private static string IdentityPathIn(string path) => System.IO.Path.Combine(path, "identity.json");

    private void Prepare(ulong clusterNumber, ulong nodeId)
    {
        _ = Directory.CreateDirectory(SnapshotPath);
        DurableFile.DeleteDirectory(UnfinishedLogPath); // An interrupted conversion may have filled the disk.
        RequireMarkedFiles();
        ThrowIfQuarantined();
        if (File.Exists(IdentityPath))
        {
            Identity = ReadIdentity(Path);
        }
        else
        {
            Neighbours = FindNeighbours();
            Identity = CreateIdentity(clusterNumber, nodeId);
        }

        if (Identity.ClusterNumber != clusterNumber || Identity.NodeId != nodeId)
        {
            throw new DataDirectoryException(
                $"data directory {Path} belongs to node {Identity.NodeId} of cluster {Identity.ClusterNumber}, " +
                $"but this is node {nodeId} of cluster {clusterNumber}: correct -data-dir, -node-id or -cluster-id");
        }

        if (File.Exists(UidPath))
        {
            LearnedClusterUid = CheckedFile.Read(UidPath, UidKind, Version, StorageJson.Default.ClusterUid).Value;
        }
    }

    /// <summary>Reads which node and cluster a folder belongs to.</summary>
    /// <exception cref="DataDirectoryException">The identity file is damaged.</exception>
    public static DirectoryIdentity ReadIdentity(string path) => CheckedFile.Read(
        IdentityPathIn(path), IdentityKind, Version, StorageJson.Default.DirectoryIdentity);

    // Several nodes on one machine may share -data-dir, so ignore the directories of running nodes.
    private string FindNeighbours() => string.Join(" and ", Directory
        .EnumerateDirectories(System.IO.Path.GetDirectoryName(Path)!, "node-*")
        .Where(other => other != Path && File.Exists(IdentityPathIn(other)) && !DirectoryLock.IsDirectoryLocked(other))
        .Select(other => System.IO.Path.GetFileName(other))
        .Order(StringComparer.Ordinal));

    private DirectoryIdentity CreateIdentity(ulong clusterNumber, ulong nodeId)
    {
        var identity = new DirectoryIdentity(clusterNumber, nodeId, Guid.NewGuid());
        CheckedFile.Write(IdentityPath, IdentityKind, Version, identity, StorageJson.Default.DirectoryIdentity);
        return identity;
    }

    private DirectoryMarker? ReadMarker() =>
        IsMarked ? CheckedFile.Read(MarkerPath, MarkerKind, MarkerVersion, StorageJson.Default.DirectoryMarker) : null;

    private void RequireMarkedFiles()
    {
        var marker = ReadMarker();
        if (marker is null)
        {
            ThrowIfMarkerLost();
            return;
        }

        Require(IdentityPath);
        RequireLog();
        if (marker.HasMembers)
        {
            Require(MembersPath);
        }
    }

    // A node without a marker has not voted or acknowledged anything. If files exist that are only created after the
    // marker, the marker was lost.
    private void ThrowIfMarkerLost()
    {
        if (File.Exists(MembersPath) || LogSegments.HasContent(LogPath) || LogFiles.HasEntries(LegacyLogPath) || SnapshotStore.HasSnapshots(SnapshotPath))
        {
            throw MissingFileError(MarkerPath);
        }
    }

    private void ThrowIfQuarantined()
    {
        if (File.Exists(VerdictPath))
        {
            var mismatch = CheckedFile.Read(VerdictPath, VerdictKind, Version, StorageJson.Default.StateMismatch);
            throw new DataDirectoryException($"data directory {Path} is quarantined: {mismatch.Describe()} ({VerdictPath})");
        }
    }

    private void RequireLog()
    {
        if (LogSegments.Exist(LogPath))
        {
            return;
        }

        if (!Directory.Exists(LegacyLogPath) && !File.Exists(SealPath))
        {
            throw MissingFileError(LogPath);
        }

        Require(SealPath);
        LogFiles.Require(LegacyLogPath);
    }

    private void Require(string path)
    {
        if (!File.Exists(path))
        {
            throw MissingFileError(path);
        }
    }

    private DataDirectoryException MissingFileError(string path) => new(
        $"data directory {Path} has lost {path}: starting without it could forget acknowledged writes. Restore it, " +
        "or, if a majority serves without this node, empty the directory and readmit the node");
}
