using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// A small file that records a position that the log is known to have reached, and the last applied index. Only the first write is
/// flushed, so the file may be out of date after a power failure. A log that ends before the recorded position was
/// truncated.
/// </summary>
internal sealed class LogEnd : IDisposable
{
    /// <summary>The name of the file in the log's folder.</summary>
    public const string FileName = "end";

    private const int Size = 3 * sizeof(long);

    private readonly Lock sync = new();
    private readonly string path;
    private readonly SafeFileHandle file;

    /// <summary>Opens the file, or creates it.</summary>
    public LogEnd(string path)
    {
        this.path = path;
        file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read);
        Span<byte> bytes = stackalloc byte[Size];
        if (RandomAccess.Read(file, bytes, 0) == Size && HashOf(bytes) == BinaryPrimitives.ReadUInt64LittleEndian(bytes[(2 * sizeof(long))..]))
        {
            Position = BinaryPrimitives.ReadInt64LittleEndian(bytes);
            CommitIndex = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(long)..]);
        }
    }

    /// <summary>Whether the file was missing or damaged, so that nothing is known.</summary>
    public bool IsUnknown => Position == 0;

    /// <summary>Everything before this position was written.</summary>
    public long Position { get; private set; }

    /// <summary>Entries up to here are committed.</summary>
    public long CommitIndex { get; private set; }

    /// <summary>Advances the recorded values. Smaller values are ignored.</summary>
    public void Reach(long position, long commitIndex)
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
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[(2 * sizeof(long))..], HashOf(bytes));
            RandomAccess.Write(file, bytes, 0);
        }
    }

    /// <summary>Waits until the file is on disk, so that a power failure cannot leave it empty.</summary>
    public void Synchronize()
    {
        DurableFile.Synchronize(file, path);
        DurableFile.SynchronizeDirectory(Path.GetDirectoryName(path)!);
    }

    /// <inheritdoc/>
    public void Dispose() => file.Dispose();

    private static ulong HashOf(ReadOnlySpan<byte> bytes) => XxHash3.HashToUInt64(bytes[..(2 * sizeof(long))]);
}
