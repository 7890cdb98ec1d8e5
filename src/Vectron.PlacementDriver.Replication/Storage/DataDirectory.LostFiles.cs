using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Writes the directory's own files again if they are deleted while the node runs. These are the node's identity, the
/// cluster's id, the lock file, and the marker, which records that the log and the member list exist.
/// </summary>
/// <remarks>
/// After a loss, <see cref="LostFileMonitor"/> first calls <see cref="RestoreFoldersAndLock"/>. It then writes the log
/// and the member list, and finally calls <see cref="RestoreLostFiles"/>.
/// </remarks>
internal sealed partial class DataDirectory
{
    // An operator may delete the directory of a stopping node on purpose, so such a node does not recreate it.
    private volatile bool isStopping;

    /// <summary>Returns the path of a missing file; null if there is none.</summary>
    public string? FindLostFile()
    {
        if (IsLost(IdentityPath))
        {
            return IdentityPath;
        }

        if (IsLost(MarkerPath))
        {
            return MarkerPath;
        }

        if (BoundClusterUid is not null && IsLost(ClusterUidPath))
        {
            return ClusterUidPath;
        }

        // The lock file is always empty, so IsLost does not apply.
        return File.Exists(directoryLock.FilePath) ? null : directoryLock.FilePath;
    }

    /// <summary>
    /// Whether a file is missing or empty. Use this only for files that are always written with content.
    /// </summary>
    public static bool IsLost(string path)
    {
        var file = new FileInfo(path);
        return !file.Exists || file.Length == 0;
    }

    /// <summary>Creates the folders again, and takes the lock again if its file is gone.</summary>
    /// <exception cref="DataDirectoryException">Another process or node has taken over the directory.</exception>
    public void RestoreFoldersAndLock()
    {
        var hasOtherIdentity = !IsLost(IdentityPath) && ReadIdentity(Path) != Identity;
        if (hasOtherIdentity)
        {
            throw new DataDirectoryException($"data directory {Path} now holds the data of another node");
        }

        // This also creates the data directory, which is the snapshot folder's parent.
        EnsureFolder(SnapshotPath);
        DurableFile.SynchronizeDirectory(System.IO.Path.GetDirectoryName(Path)!);
        if (!File.Exists(directoryLock.FilePath))
        {
            var newLock = DirectoryLock.Acquire(Path);
            var oldLock = Interlocked.Exchange(ref directoryLock, newLock);
            oldLock.Dispose();
        }
    }

    /// <summary>Writes the missing files. The log and the member list must be on disk.</summary>
    public void RestoreLostFiles()
    {
        if (BoundClusterUid is { } uid && IsLost(ClusterUidPath))
        {
            WriteClusterUid(uid);
        }

        if (IsLost(MarkerPath))
        {
            // Delete an emptied marker first, because UpdateMarker would read it and report damage.
            File.Delete(MarkerPath);
            UpdateMarker(hasMembers: File.Exists(MembersPath));
        }

        if (IsLost(IdentityPath))
        {
            WriteIdentity(Identity);
        }
    }

    /// <summary>Whether the node is stopping and its identity file is gone, as when an operator starts over.</summary>
    public bool IsDiscarded => isStopping && !File.Exists(IdentityPath);

    /// <summary>Notes that the node was told to stop, so that its directory may be deleted at any moment.</summary>
    public void BeginStop() => isStopping = true;

    /// <summary>
    /// Creates a folder and its parents if they are missing. A stopping node creates no folder, because the operator
    /// may have deleted the directory on purpose.
    /// </summary>
    /// <exception cref="IOException">The folder is missing, and the node is stopping.</exception>
    public void EnsureFolder(string path)
    {
        if (!isStopping)
        {
            _ = Directory.CreateDirectory(path);
        }
        else if (!Directory.Exists(path))
        {
            throw new IOException($"this node is stopping, so it does not create {path}");
        }
    }
}
