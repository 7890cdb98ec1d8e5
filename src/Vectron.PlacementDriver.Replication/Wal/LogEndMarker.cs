using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// A small file that records the log's last known end position and the last applied index. Only the first write is
/// flushed, so the file may be out of date after a power failure. If the log ends before the recorded position, the log
/// has been truncated.
/// </summary>
internal sealed class LogEndMarker : IDisposable
{
    /// <summary>The name of the file in the log's folder.</summary>
    public const string FileName = "end";

    // The file holds three 64-bit numbers: Position, CommitIndex and a hash of both.
    private const int Size = 3 * sizeof(long);

    private readonly Lock sync = new();
    private readonly string path;
    private SafeFileHandle file;

    /// <summary>Opens the file, or creates it.</summary>
    public LogEndMarker(string path)
    {
        this.path = path;
        file = Open(path);
        Span<byte> bytes = stackalloc byte[Size];
        var isComplete = RandomAccess.Read(file, bytes, 0) == Size;
        if (isComplete && ComputeHash(bytes) == BinaryPrimitives.ReadUInt64LittleEndian(bytes[(2 * sizeof(long))..]))
        {
            Position = BinaryPrimitives.ReadInt64LittleEndian(bytes);
            CommitIndex = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..]);
        }
    }

    /// <summary>Whether the file was missing or damaged, so that the end of the log is unknown.</summary>
    public bool IsUnknown => Position == 0;

    /// <summary>The byte position up to which the log is known to have been written.</summary>
    public long Position { get; private set; }

    /// <summary>The last applied index. All entries up to this index are committed.</summary>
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

            (Position, CommitIndex) = (Math.Max(position, Position), Math.Max(commitIndex, CommitIndex));
            Span<byte> bytes = stackalloc byte[Size];
            BinaryPrimitives.WriteInt64LittleEndian(bytes, Position);
            BinaryPrimitives.WriteInt64LittleEndian(bytes[sizeof(long)..], CommitIndex);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[(2 * sizeof(long))..], ComputeHash(bytes));
            RandomAccess.Write(file, bytes, 0);
        }
    }

    /// <summary>Returns the file's path if it was deleted or emptied; otherwise null.</summary>
    public string? FindLostFile() => DataDirectory.IsLost(path) ? path : null;

    /// <summary>Writes the file again. The position must exceed the recorded one, or nothing is written.</summary>
    public void Recreate(long position)
    {
        lock (sync)
        {
            Interlocked.Exchange(ref file, Open(path)).Dispose();
            Advance(position, CommitIndex);
            FlushToDisk();
        }
    }

    /// <summary>Waits until the file is on disk, so that a power failure cannot leave it empty.</summary>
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

    private static ulong ComputeHash(ReadOnlySpan<byte> bytes) => XxHash3.HashToUInt64(bytes[..(2 * sizeof(long))]);
}
