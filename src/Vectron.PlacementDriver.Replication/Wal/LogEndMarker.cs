using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// A small file that records how far the log was written, and a commit index. If the log ends before that position when
/// the node starts, some of its data was lost.
/// </summary>
/// <remarks>
/// Updates do not wait for the disk, so after a power failure the values may be too low. A log that extends beyond the
/// recorded position is therefore normal.
/// </remarks>
internal sealed class LogEndMarker : IDisposable
{
    /// <summary>The name of the file in the log's folder.</summary>
    public const string FileName = "end";

    // The file holds three 64-bit numbers: Position, CommitIndex and a hash of both.
    private const int CommitIndexOffset = sizeof(long);
    private const int HashOffset = 2 * sizeof(long);
    private const int Size = 3 * sizeof(long);

    private readonly Lock sync = new();
    private readonly string path;
    private SafeFileHandle file;

    /// <summary>Opens the file, or creates it. If it is new or damaged, both values are 0.</summary>
    public LogEndMarker(string path)
    {
        this.path = path;
        file = Open(path);
        Span<byte> bytes = stackalloc byte[Size];
        var isComplete = RandomAccess.Read(file, bytes, fileOffset: 0) == Size;
        if (isComplete && HasValidHash(bytes))
        {
            Position = BinaryPrimitives.ReadInt64LittleEndian(bytes);
            CommitIndex = BinaryPrimitives.ReadInt64LittleEndian(bytes[CommitIndexOffset..]);
        }
    }

    /// <summary>Whether the file was missing or damaged, so that the end of the log is unknown.</summary>
    public bool IsUnknown => Position == 0;

    /// <summary>The byte position up to which the log is known to have been written.</summary>
    public long Position { get; private set; }

    /// <summary>An index up to which all entries are committed. The log advances it as it applies entries.</summary>
    public long CommitIndex { get; private set; }

    /// <summary>Advances the recorded values. Smaller values are ignored.</summary>
    public void Advance(long position, long commitIndex)
    {
        lock (sync)
        {
            if (position <= Position && commitIndex <= CommitIndex)
            {
                return;
            }

            Position = Math.Max(position, Position);
            CommitIndex = Math.Max(commitIndex, CommitIndex);
            Span<byte> bytes = stackalloc byte[Size];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, Position);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[CommitIndexOffset..], CommitIndex);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[HashOffset..], ComputeHash(bytes));
            RandomAccess.Write(file, bytes, fileOffset: 0);
        }
    }

    /// <summary>Advances only <see cref="Position"/>.</summary>
    public void AdvancePosition(long position) => Advance(position, commitIndex: 0);

    /// <summary>Advances only <see cref="CommitIndex"/>.</summary>
    public void AdvanceCommitIndex(long commitIndex) => Advance(position: 0, commitIndex);

    /// <summary>Returns the file's path if it was deleted or emptied; otherwise null.</summary>
    public string? FindLostFile() => DataDirectory.IsLost(path) ? path : null;

    /// <summary>Writes the file again after the log's files were lost and rewritten.</summary>
    /// <param name="position">The log's new end. It must exceed <see cref="Position"/>, or nothing is written.</param>
    public void Recreate(long position)
    {
        lock (sync)
        {
            var lostFile = Interlocked.Exchange(ref file, Open(path));
            lostFile.Dispose();
            Advance(position, CommitIndex);
            FlushToDisk();
        }
    }

    /// <summary>Waits until a new file is on disk, so that a power failure cannot leave it empty.</summary>
    public void FlushToDisk()
    {
        DurableFile.Synchronize(file, path);
        DurableFile.SynchronizeDirectory(Path.GetDirectoryName(path)!);
    }

    /// <inheritdoc/>
    public void Dispose() => file.Dispose();

    // The handle shares write access, because Recreate opens a second handle before it closes the first. Windows would
    // otherwise refuse the second handle.
    private static SafeFileHandle Open(string path) =>
        File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);

    private static bool HasValidHash(ReadOnlySpan<byte> bytes) =>
        ComputeHash(bytes) == BinaryPrimitives.ReadUInt64LittleEndian(bytes[HashOffset..]);

    private static ulong ComputeHash(ReadOnlySpan<byte> bytes) => XxHash3.HashToUInt64(bytes[..HashOffset]);
}
