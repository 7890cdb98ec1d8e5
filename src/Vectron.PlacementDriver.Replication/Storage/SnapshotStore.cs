using Microsoft.Extensions.Logging;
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
    private readonly FreeSpace space;
    private readonly Lock publishLock = new();
    private volatile StoredSnapshot? current;
    private int activeTransfers;

    /// <summary>Opens the folder, deletes unfinished snapshots, and finds the newest finished one.</summary>
    public SnapshotStore(string directory, ILogger logger, FreeSpace? space = null)
    {
        this.directory = directory;
        this.logger = logger;
        this.space = space ?? new FreeSpace(directory);
        foreach (var path in Directory.EnumerateFiles(directory, "*" + DurableFile.UnfinishedSuffix))
        {
            File.Delete(path);
        }

        // The node may have crashed after renaming the newest snapshot but before syncing the directory. Sync it now,
        // because the log is about to delete the entries that the snapshot covers.
        DurableFile.SynchronizeDirectory(directory);
        current = EnumerateSnapshots().MaxBy(snapshot => snapshot.Index);
        CurrentLength = current?.Bytes ?? 0;
    }

    /// <summary>The newest snapshot, or null.</summary>
    public StoredSnapshot? Current => current;

    /// <summary>Bytes of the newest snapshot; 0 when there is none.</summary>
    public long CurrentLength { get; private set; }

    /// <summary>Whether a folder holds any snapshot.</summary>
    public static bool HasSnapshots(string directory) =>
        Directory.Exists(directory)
        && Directory.EnumerateFiles(directory).Any(path => SnapshotFile.TryParseName(path, out _, out _));

    /// <summary>Returns a new path for an unfinished snapshot.</summary>
    public string NewUnfinishedPath() =>
        Path.Combine(directory, Guid.NewGuid().ToString("N") + DurableFile.UnfinishedSuffix);

    /// <summary>Whether files of this size leave the log enough room.</summary>
    public bool HasRoomFor(long bytes) => space.HasRoomFor(bytes);

    /// <summary>Writes a captured state and makes it the current snapshot, unless a newer one exists by then.</summary>
    public void Save(ICapturedState state, long index, long term)
    {
        var unfinished = NewUnfinishedPath();
        try
        {
            SnapshotFile.Write(unfinished, state, index, term, space);
            Publish(unfinished, index, term);
        }
        catch
        {
            // Saving is retried repeatedly, so leftovers from failed attempts could fill the disk.
            File.Delete(unfinished);
            throw;
        }
    }

    /// <summary>
    /// Renames a finished, verified file and makes it the current snapshot, unless a newer one exists.
    /// </summary>
    public void Publish(string unfinished, long index, long term)
    {
        lock (publishLock)
        {
            if (current is { } newer && newer.Index >= index)
            {
                File.Delete(unfinished);
                return;
            }

            var path = Path.Combine(directory, SnapshotFile.NameOf(index, term));
            DurableFile.Publish(unfinished, path);
            current = new StoredSnapshot(path, index, term);
            CurrentLength = current.Bytes;
            StorageLog.SnapshotSaved(logger, index, term, CurrentLength);
        }
    }

    /// <summary>
    /// Opens the current snapshot, or returns null if it does not have this index. The stream stays readable even if
    /// the file is deleted.
    /// </summary>
    public FileStream? OpenCurrent(long index) =>
        current is { } snapshot && snapshot.Index == index ? SnapshotFile.OpenRead(snapshot.Path) : null;

    /// <summary>Whether a snapshot is being sent to another node.</summary>
    public bool IsBeingSent => Volatile.Read(ref activeTransfers) > 0;

    /// <summary>Makes <see cref="IsBeingSent"/> true until <see cref="EndSending"/>.</summary>
    public void BeginSending() => Interlocked.Increment(ref activeTransfers);

    /// <summary>Ends a transfer that <see cref="BeginSending"/> started.</summary>
    public void EndSending() => Interlocked.Decrement(ref activeTransfers);

    /// <summary>Deletes the snapshots below an index.</summary>
    public void DeleteBelow(long index)
    {
        foreach (var snapshot in EnumerateSnapshots().Where(snapshot => snapshot.Index < index && snapshot.Index != current?.Index))
        {
            File.Delete(snapshot.Path);
        }
    }

    private IEnumerable<StoredSnapshot> EnumerateSnapshots()
    {
        foreach (var path in Directory.EnumerateFiles(directory))
        {
            if (SnapshotFile.TryParseName(path, out var index, out var term))
            {
                yield return new StoredSnapshot(path, index, term);
            }
        }
    }
}
