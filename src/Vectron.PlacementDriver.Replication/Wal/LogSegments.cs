using System.Buffers;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The segment files of the log. Each file is named after its byte position in the log and is only ever appended to,
/// one <see cref="LogFrame"/> per write. A write does not return until its frame is on disk.
/// </summary>
/// <remarks>
/// LogSegments.Opening.cs opens the log. LogSegments.Restoring.cs deals with files that are lost while it is open, and
/// declares the <see cref="EnsureFolder"/> callback.
/// </remarks>
internal sealed partial class LogSegments : IDisposable
{
    private const string Extension = ".log";
    private const int NameDigits = 20;
    private const long MaxSegmentBytes = 16 << 20;
    private const int EmptySegmentBytes = LogFrame.HeaderSize + LogRecords.StartRecordSize;

    private readonly string folder;

    // One thread at a time writes, while others read. This lock guards segments and cachedReadHandle. Only the writing
    // thread changes segments, so that thread may read the list without the lock.
    private readonly Lock sync = new();
    private readonly List<Segment> segments = [];
    private (long SegmentPosition, SafeFileHandle File)? cachedReadHandle;

    // Only the writing thread uses this handle. It is null until the log is open.
    private SafeFileHandle? lastSegmentFile;

    // The number of readers between BeginReading and EndReading.
    private int readerCount;

    private LogSegments(string folder) => this.folder = folder;

    /// <summary>
    /// Called when a read finds corrupt data. Throwing is not enough, because the code that sends entries to a follower
    /// would mistake the exception for a network fault.
    /// </summary>
    public Action<IOException>? OnCorruption { get; set; }

    /// <summary>Where the next frame begins.</summary>
    public long EndPosition { get; private set; }

    /// <summary>The size of the last segment in bytes.</summary>
    public long LastSegmentBytes => EndPosition - segments[^1].Position;

    /// <summary>Whether the next frame should start a new segment.</summary>
    public bool IsLastSegmentFull => LastSegmentBytes >= MaxSegmentBytes;

    /// <summary>Whether a folder holds a log that is not empty.</summary>
    public static bool HasContent(string folder)
    {
        var files = GetSegmentFiles(folder);
        return files.Length > 1 || files.Any(path => new FileInfo(path).Length > EmptySegmentBytes);
    }

    /// <summary>Whether a folder holds a log.</summary>
    public static bool HasSegments(string folder) => GetSegmentFiles(folder).Length > 0;

    /// <summary>Starts a new segment.</summary>
    public void StartSegment(SegmentStart start)
    {
        var path = GetSegmentPath(EndPosition);
        var frame = LogFrame.Create();
        LogRecords.Write(frame, start);
        lastSegmentFile?.Dispose();

        // Recreate the folder if it was deleted, so that the node keeps running until LostFileMonitor restores the log.
        EnsureFolder?.Invoke(folder);
        lastSegmentFile = OpenForAppending(path, FileMode.Create);
        lock (sync)
        {
            segments.Add(new Segment(EndPosition, start.BaseIndex));
        }

        _ = Write(frame);
        DurableFile.SynchronizeDirectory(folder);
    }

    /// <summary>Fills in a frame's header, writes the frame, and waits until it is on disk.</summary>
    /// <returns>The frame's position in the log.</returns>
    public long Write(ArrayBufferWriter<byte> frame)
    {
        var position = EndPosition;
        var bytes = CompleteFrame(frame, position);

        // No flush is needed, because the file was opened with WriteThrough.
        RandomAccess.Write(lastSegmentFile!, bytes, fileOffset: LastSegmentBytes);
        EndPosition += bytes.Length;
        return position;
    }

    /// <summary>Reads bytes that were written before.</summary>
    /// <exception cref="IOException">The bytes do not match the hash.</exception>
    public byte[] Read(long position, int length, ulong hash)
    {
        var bytes = new byte[length];
        Segment segment;
        lock (sync)
        {
            segment = segments.FindLast(candidate => candidate.Position <= position)
                ?? throw new IOException($"the log in {folder} no longer contains position {position}");
            var file = GetOrOpenReadHandle(segment.Position);
            var readLength = RandomAccess.Read(file, bytes, fileOffset: position - segment.Position);
            if (readLength == length && XxHash3.HashToUInt64(bytes) == hash)
            {
                return bytes;
            }
        }

        var corruptionError = new IOException($"{GetSegmentPath(segment.Position)} was damaged while this node was running");
        OnCorruption?.Invoke(corruptionError);
        throw corruptionError;
    }

    /// <summary>
    /// Prevents <see cref="ReleaseUpTo"/> from releasing segments until <see cref="EndReading"/> is called.
    /// </summary>
    public void BeginReading() => Interlocked.Increment(ref readerCount);

    /// <summary>Ends a read that <see cref="BeginReading"/> started.</summary>
    public void EndReading() => Interlocked.Decrement(ref readerCount);

    /// <summary>Releases the segments that hold only entries up to an index, unless a read is in progress.</summary>
    /// <returns>The paths of the released segments, oldest first, for the caller to delete; null for none.</returns>
    public List<string>? ReleaseUpTo(long index)
    {
        List<string>? released = null;
        while (CanReleaseOldestSegment(index))
        {
            released ??= [];
            released.Add(GetSegmentPath(segments[0].Position));
            lock (sync)
            {
                segments.RemoveAt(0);
                CloseCachedReadHandle();
            }
        }

        return released;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lastSegmentFile?.Dispose();
        lock (sync)
        {
            CloseCachedReadHandle();
        }
    }

    /// <summary>The segments in a folder, oldest first.</summary>
    public static string[] GetSegmentFiles(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, "*" + Extension).Order(StringComparer.Ordinal)]
        : [];

    // Fills in the header in the frame's own buffer, and returns the frame's bytes.
    private static ReadOnlySpan<byte> CompleteFrame(ArrayBufferWriter<byte> frame, long position)
    {
        var bytes = MemoryMarshal.AsMemory(frame.WrittenMemory).Span;
        LogFrame.WriteHeader(bytes, position);
        return bytes;
    }

    private bool CanReleaseOldestSegment(long upToIndex)
    {
        if (segments.Count <= 1)
        {
            return false; // The last segment is still being written.
        }

        var lastIndexOfOldest = segments[1].BaseIndex;
        var hasReaders = Volatile.Read(ref readerCount) != 0;
        return lastIndexOfOldest <= upToIndex && !hasReaders;
    }

    private static SafeFileHandle OpenForAppending(string path, FileMode mode) =>
        File.OpenHandle(path, mode, FileAccess.Write, FileShare.Read, FileOptions.WriteThrough);

    // Entries are read one by one and mostly in order, so the file stays open for the next entry.
    private SafeFileHandle GetOrOpenReadHandle(long segmentPosition)
    {
        if (cachedReadHandle is { } cached && cached.SegmentPosition == segmentPosition)
        {
            return cached.File;
        }

        CloseCachedReadHandle();

        // The last segment is open for writing, so Windows refuses a reader that does not allow writes.
        var file = File.OpenHandle(GetSegmentPath(segmentPosition), share: FileShare.ReadWrite);
        cachedReadHandle = (segmentPosition, file);
        return file;
    }

    private void CloseCachedReadHandle()
    {
        cachedReadHandle?.File.Dispose();
        cachedReadHandle = null;
    }

    private string GetSegmentPath(long position)
    {
        var name = position.ToString($"D{NameDigits}", CultureInfo.InvariantCulture);
        return Path.Combine(folder, name + Extension);
    }

    // Position is the byte at which the segment begins in the log. BaseIndex is the last index before the segment.
    private sealed record Segment(long Position, long BaseIndex);
}
