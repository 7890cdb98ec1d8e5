using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// The snapshots of one node. The newest is the current snapshot. Older snapshots are deleted once the log no longer
/// needs them.
/// </summary>
internal sealed class SnapshotStore
{
    private readonly string directory;
    private readonly ILogger logger;
    private readonly FreeSpaceGuard space;

    // Publish changes the two fields below under this lock. Readers take no lock.
    private readonly Lock publishLock = new();
    private volatile StoredSnapshot? current;
    private long previousIndex;

    /// <summary>Opens the folder, deletes unfinished snapshots, and finds the newest finished one.</summary>
    public SnapshotStore(string directory, ILogger logger, FreeSpaceGuard? space = null)
    {
        this.directory = directory;
        this.logger = logger;
        this.space = space ?? new FreeSpaceGuard(directory);
        foreach (var path in Directory.EnumerateFiles(directory, "*" + DurableFile.TempSuffix))
        {
            File.Delete(path);
        }

        // The node may have crashed after renaming the newest snapshot but before syncing the directory. Sync it now,
        // because the log is about to delete the entries that the snapshot covers.
        DurableFile.SynchronizeDirectory(directory);
        current = EnumerateSnapshots().MaxBy(snapshot => snapshot.Index);
        CurrentSizeBytes = current?.SizeBytes ?? 0;
    }

    /// <summary>The newest snapshot, or null.</summary>
    public StoredSnapshot? Current => current;

    /// <summary>The size of the newest snapshot in bytes; 0 when there is none.</summary>
    public long CurrentSizeBytes { get; private set; }

    /// <summary>The index of the snapshot that the newest one replaced; 0 if none was replaced since the start.</summary>
    public long PreviousIndex => Volatile.Read(ref previousIndex);

    /// <summary>The followers that may need the newest snapshot or the log before it.</summary>
    public LogRetention Retention { get; } = new();

    /// <summary>Whether a folder holds any snapshot.</summary>
    public static bool HasSnapshots(string directory) =>
        Directory.Exists(directory)
        && Directory.EnumerateFiles(directory).Any(path => SnapshotFile.TryParseFileName(path, out _, out _));

    /// <summary>Returns the path of the current snapshot if it was deleted or emptied; otherwise null.</summary>
    public string? FindLostFile()
    {
        var snapshot = current;
        if (snapshot is null)
        {
            return null;
        }

        // SizeBytes asks the file system each time, and is 0 for a missing file.
        if (snapshot.SizeBytes != 0)
        {
            return null;
        }

        // Another thread may have published a newer snapshot meanwhile. Then the old file is no longer needed.
        var isStillCurrent = snapshot == current;
        return isStillCurrent ? snapshot.Path : null;
    }

    /// <summary>Returns a new path for an unfinished snapshot.</summary>
    public string CreateUnfinishedPath() =>
        Path.Combine(directory, Guid.NewGuid().ToString("N") + DurableFile.TempSuffix);

    /// <summary>Whether the disk would still have enough room for the log after this many bytes are written.</summary>
    public bool HasRoomFor(long bytes) => space.HasRoomFor(bytes);

    /// <summary>Writes a captured state and makes it the current snapshot, unless a newer one exists by then.</summary>
    public void Save(ICapturedState state, long index, long term)
    {
        var unfinishedPath = CreateUnfinishedPath();
        try
        {
            SnapshotFile.Write(unfinishedPath, state, index, term, space);
            Publish(unfinishedPath, index, term);
        }
        catch
        {
            // Saving is retried repeatedly, so leftovers from failed attempts could fill the disk.
            File.Delete(unfinishedPath);
            throw;
        }
    }

    /// <summary>
    /// Renames a finished, verified file and makes it the current snapshot, unless a newer one exists.
    /// </summary>
    public void Publish(string unfinishedPath, long index, long term)
    {
        lock (publishLock)
        {
            if (!ShouldReplaceCurrent(index))
            {
                File.Delete(unfinishedPath);
                return;
            }

            var path = Path.Combine(directory, SnapshotFile.GetFileName(index, term));
            DurableFile.MoveIntoPlace(unfinishedPath, path);
            Volatile.Write(ref previousIndex, current?.Index ?? 0);
            current = new StoredSnapshot(path, index, term);
            CurrentSizeBytes = current.SizeBytes;
            StorageLog.SnapshotSaved(logger, index, term, CurrentSizeBytes);
        }
    }

    /// <summary>
    /// Opens the current snapshot if it has the given index; otherwise returns null. The stream stays readable even if
    /// the file is deleted.
    /// </summary>
    public FileStream? OpenCurrent(long index)
    {
        var snapshot = current;
        if (snapshot is null || snapshot.Index != index)
        {
            return null;
        }

        return SnapshotFile.OpenRead(snapshot.Path);
    }

    /// <summary>Deletes the snapshots below an index, except the current snapshot.</summary>
    public void DeleteBelow(long index)
    {
        foreach (var snapshot in EnumerateSnapshots())
        {
            var isCurrent = snapshot.Index == current?.Index;
            if (snapshot.Index < index && !isCurrent)
            {
                File.Delete(snapshot.Path);
            }
        }
    }

    private bool ShouldReplaceCurrent(long index)
    {
        var existing = current;
        if (existing is null || existing.Index < index)
        {
            return true;
        }

        // A snapshot with the same index is needed only to replace a lost file.
        return existing.Index == index && FindLostFile() is not null;
    }

    private IEnumerable<StoredSnapshot> EnumerateSnapshots()
    {
        foreach (var path in Directory.EnumerateFiles(directory))
        {
            if (SnapshotFile.TryParseFileName(path, out var index, out var term))
            {
                yield return new StoredSnapshot(path, index, term);
            }
        }
    }
}
