using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// A node's data directory. Once opened, the directory is locked, writable and complete, and belongs to this node.
/// </summary>
/// <remarks>
/// A cluster has two ids, and the directory stores both. The operator sets the <em>cluster number</em> with
/// <c>-cluster-id</c>. The <em>cluster uid</em> is random, so it tells apart clusters that have the same number.
/// </remarks>
internal sealed partial class DataDirectory : IDisposable
{
    /// <summary>The file that keeps a node whose state differs from the majority's from starting.</summary>
    public const string QuarantineFileName = "verdict.json";

    // The format version of the JSON files that this class writes.
    private const int FileVersion = 1;

    private const string IdentityKind = "vectron-identity";
    private const string ClusterUidKind = "vectron-cluster";
    private const string QuarantineKind = "vectron-verdict";

    private DirectoryLock directoryLock;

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
    /// The sibling directories of other nodes that are not running, as text such as "node-1 and node-3". They suggest
    /// that another node's volume was mounted by mistake. Empty unless this directory is new.
    /// </summary>
    public string UnusedSiblingNames { get; private set; } = string.Empty;

    /// <summary>The cluster's random id, once the node has learned it.</summary>
    public string? BoundClusterUid { get; private set; }

    /// <summary>The log's folder.</summary>
    public string LogPath => System.IO.Path.Combine(Path, "log");

    /// <summary>The temporary folder that holds the new log while a legacy log is being converted.</summary>
    public string UnfinishedLogPath => LogPath + DurableFile.TempSuffix;

    /// <summary>The folder of a log that is still in the format of the first release.</summary>
    public string LegacyLogPath => System.IO.Path.Combine(Path, "wal");

    /// <summary>The snapshots' folder.</summary>
    public string SnapshotPath => System.IO.Path.Combine(Path, "snapshots");

    /// <summary>The file that stores the member list.</summary>
    public string MembersPath => System.IO.Path.Combine(Path, "members.json");

    /// <summary>The file that holds a second copy of the node's vote and of the legacy log's end position.</summary>
    public string SealPath => System.IO.Path.Combine(Path, "log.seal");

    /// <summary>The file that records a conflict with the leader's history.</summary>
    public string ConflictPath => System.IO.Path.Combine(Path, "conflict.json");

    private string IdentityPath => GetIdentityPath(Path);

    private string QuarantinePath => System.IO.Path.Combine(Path, QuarantineFileName);

    private string ClusterUidPath => System.IO.Path.Combine(Path, "cluster.json");

    /// <summary>Opens a node's folder and creates it if it does not exist.</summary>
    /// <exception cref="DataDirectoryException">
    /// The folder is in use, cannot be locked, is not writable, incomplete or damaged, or belongs to another node.
    /// </exception>
    public static DataDirectory Open(string root, ulong clusterNumber, ulong nodeId, bool allowsUnlocked = false)
    {
        var path = GetNodePath(System.IO.Path.GetFullPath(root), nodeId);
        try
        {
            _ = Directory.CreateDirectory(path);
            DurableFile.SynchronizeDirectory(System.IO.Path.GetDirectoryName(path)!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var reason = File.Exists(root) ? $"{root} is a file" : e.Message;
            throw new DataDirectoryException($"data directory {path} cannot be created: {reason}", e);
        }

        var directory = new DataDirectory(path, DirectoryLock.Acquire(path));
        try
        {
            if (!allowsUnlocked)
            {
                directory.ThrowIfUnlocked();
            }

            directory.Prepare(clusterNumber, nodeId);
            return directory;
        }
        catch (Exception e)
        {
            directory.Dispose();
            throw WrapDiskError(path, e);
        }
    }

    /// <summary>
    /// Turns a disk error from opening a directory into a message about that directory. Other errors are returned unchanged.
    /// </summary>
    public static Exception WrapDiskError(string path, Exception failure)
    {
        if (failure is IOException or UnauthorizedAccessException)
        {
            return new DataDirectoryException($"data directory {path} cannot be used: {failure.Message}", failure);
        }

        return failure;
    }

    /// <summary>Binds this directory to the cluster with this random id.</summary>
    /// <exception cref="DataDirectoryException">The directory holds another cluster's data.</exception>
    public void BindToCluster(string uid)
    {
        if (BoundClusterUid is null)
        {
            WriteClusterUid(uid);
            BoundClusterUid = uid;
        }
        else if (BoundClusterUid != uid)
        {
            throw DataDirectoryException.CreateForDamage($"{ClusterUidPath} belongs to cluster {BoundClusterUid}, but the log belongs to cluster {uid}");
        }
    }

    /// <summary>
    /// Records on disk that this node's state differs from the majority's. From then on, the node refuses to start with
    /// this directory.
    /// </summary>
    public void Quarantine(StateMismatch mismatch) =>
        ChecksummedFile.Write(QuarantinePath, QuarantineKind, FileVersion, mismatch, StorageJson.Default.StateMismatch);

    /// <inheritdoc />
    public void Dispose() => directoryLock.Dispose();

    /// <summary>The path of a node's folder inside the <c>-data-dir</c> directory.</summary>
    public static string GetNodePath(string root, ulong nodeId) => System.IO.Path.Combine(root, $"node-{nodeId}");

    private static string GetIdentityPath(string path) => System.IO.Path.Combine(path, "identity.json");

    // .NET ignores every error of a lock except a conflict, so only a second attempt shows whether it holds.
    private void ThrowIfUnlocked()
    {
        if (!DirectoryLock.IsDirectoryLocked(Path))
        {
            throw new DataDirectoryException(
                $"data directory {Path} cannot be locked, because its volume refuses or ignores file locks. " +
                "A second node could start on it, and acknowledged writes would then be lost. Use a volume with " +
                "working locks, or give -allow-unlocked-data-dir if only one process can ever run on this one");
        }
    }

    private void Prepare(ulong clusterNumber, ulong nodeId)
    {
        _ = Directory.CreateDirectory(SnapshotPath);
        DurableFile.DeleteDirectory(UnfinishedLogPath); // An interrupted conversion may have filled the disk.

        // Check for lost files first, or a node that has lost its identity would get a new one.
        ThrowIfFilesAreLost();
        ThrowIfQuarantined();
        LoadOrCreateIdentity(clusterNumber, nodeId);
        ThrowIfOwnedByOtherNode(clusterNumber, nodeId);
        LoadClusterUid();
    }

    private void ThrowIfQuarantined()
    {
        if (File.Exists(QuarantinePath))
        {
            var mismatch = ChecksummedFile.Read(
                QuarantinePath, QuarantineKind, FileVersion, StorageJson.Default.StateMismatch);
            throw new DataDirectoryException(
                $"data directory {Path} is quarantined: {mismatch.Describe()} ({QuarantinePath})");
        }
    }

    private void LoadOrCreateIdentity(ulong clusterNumber, ulong nodeId)
    {
        if (File.Exists(IdentityPath))
        {
            Identity = ReadIdentity(Path);
        }
        else
        {
            UnusedSiblingNames = FindUnusedSiblingNames();
            Identity = new DirectoryIdentity(clusterNumber, nodeId, Incarnation: Guid.NewGuid());
            WriteIdentity(Identity);
        }
    }

    /// <summary>Reads which node and cluster a folder belongs to.</summary>
    /// <exception cref="DataDirectoryException">The identity file is damaged.</exception>
    public static DirectoryIdentity ReadIdentity(string path) => ChecksummedFile.Read(
        GetIdentityPath(path), IdentityKind, FileVersion, StorageJson.Default.DirectoryIdentity);

    private string FindUnusedSiblingNames()
    {
        var root = System.IO.Path.GetDirectoryName(Path)!;
        var names = Directory.EnumerateDirectories(root, "node-*")
            .Where(IsUnusedSibling)
            .Select(sibling => System.IO.Path.GetFileName(sibling))
            .Order(StringComparer.Ordinal);
        return string.Join(" and ", names);
    }

    // Several nodes on one machine may share -data-dir, so ignore the directories of running nodes.
    private bool IsUnusedSibling(string folder)
    {
        var belongsToOtherNode = folder != Path && File.Exists(GetIdentityPath(folder));
        return belongsToOtherNode && !DirectoryLock.IsDirectoryLocked(folder);
    }

    private void WriteIdentity(DirectoryIdentity identity) =>
        ChecksummedFile.Write(IdentityPath, IdentityKind, FileVersion, identity, StorageJson.Default.DirectoryIdentity);

    private void ThrowIfOwnedByOtherNode(ulong clusterNumber, ulong nodeId)
    {
        if (Identity.ClusterNumber != clusterNumber || Identity.NodeId != nodeId)
        {
            throw new DataDirectoryException(
                $"data directory {Path} belongs to node {Identity.NodeId} of cluster {Identity.ClusterNumber}, " +
                $"but this is node {nodeId} of cluster {clusterNumber}: correct -data-dir, -node-id or -cluster-id");
        }
    }

    private void LoadClusterUid()
    {
        if (File.Exists(ClusterUidPath))
        {
            var uid = ChecksummedFile.Read(ClusterUidPath, ClusterUidKind, FileVersion, StorageJson.Default.ClusterUid);
            BoundClusterUid = uid.Value;
        }
    }

    private void WriteClusterUid(string uid) => ChecksummedFile.Write(
        ClusterUidPath, ClusterUidKind, FileVersion, new ClusterUid(uid), StorageJson.Default.ClusterUid);
}
