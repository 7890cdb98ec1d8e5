using System.Buffers;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The segment files of the log. Each file is named after its byte position in the log and is only ever appended to,
/// one <see cref="LogFrame"/> per write. A write does not return until its frame is on disk.
/// </summary>
/// <remarks>
/// Only the last frame can be incomplete after a power failure, because each write waits for the previous write. An
/// incomplete last frame was never acknowledged, so it is removed. Any other invalid frame means that the log is
/// corrupt.
/// <para>
/// If a write fails, the kernel keeps the frame in the page cache until the next boot. So the last frame may look valid
/// without being on disk, and rewriting it in place might not fix that. When the log is opened, the last file is
/// therefore replaced with a fresh copy if it extends past the position that <see cref="LogEndMarker"/> recorded.
/// </para>
/// </remarks>
internal sealed partial class LogSegments : IDisposable
{
    private const string Extension = ".log";
    private const int NameDigits = 20;
    private const long MaxSegmentBytes = 16 << 20;
    private const int EmptySegmentBytes = LogFrame.HeaderSize + LogRecords.StartRecordSize;

    private readonly Lock sync = new();
    private readonly string folder;
    private readonly List<Segment> segments = [];
    private SafeFileHandle? file;
    private (long Position, SafeFileHandle File)? cachedReadHandle;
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

    /// <summary>Opens the log, and reads and verifies all its files.</summary>
    /// <param name="folder">The log's folder. If it has no files, an empty log is created.</param>
    /// <param name="knownEndPosition">
    /// A position that the log is known to have reached; 0 for a new log, and null if its end marker file is lost.
    /// </param>
    /// <param name="log">Receives the records that are read from the files.</param>
    /// <param name="logger">Where to report an incomplete write.</param>
    /// <exception cref="DataDirectoryException">A file is missing or damaged. The message names the file.</exception>
    public static LogSegments Open(string folder, long? knownEndPosition, LogContent log, ILogger logger)
    {
        var opened = new LogSegments(folder);
        var files = GetSegmentFiles(folder);
        var isNewLog = knownEndPosition == 0;
        if (files.Length == 0 && !isNewLog)
        {
            throw new DataDirectoryException($"the log files in {folder} are missing. {DataDirectoryException.Advice}");
        }

        var positions = Array.ConvertAll(files, ParsePosition);
        for (var i = 0; i < files.Length; i++)
        {
            opened.LoadAndRepair(files[i], positions[i], isLast: i == files.Length - 1, knownEndPosition, log, logger);
        }

        if (opened.segments.Count == 0)
        {
            opened.StartSegment(new SegmentStart(log.LastIndex, log.LastTerm, log.Vote));
        }
        else
        {
            opened.file = OpenForAppending(opened.GetSegmentPath(opened.segments[^1].Position), FileMode.Open);
        }

        return opened;
    }

    /// <summary>Starts a new segment.</summary>
    public void StartSegment(SegmentStart start)
    {
        var path = GetSegmentPath(EndPosition);
        var frame = LogFrame.Create();
        LogRecords.Write(frame, start);
        file?.Dispose();

        // Recreate the folder if it was deleted, so that the node keeps running until LostFileMonitor restores the log.
        EnsureFolder?.Invoke(folder);
        file = OpenForAppending(path, FileMode.Create);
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
        _ = MemoryMarshal.TryGetArray(frame.WrittenMemory, out var bytes);
        LogFrame.WriteHeader(bytes, position);
        RandomAccess.Write(file!, bytes, position - segments[^1].Position);
        EndPosition += bytes.Count;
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
            segment = segments.FindLast(candidate => candidate.Position <= position) ?? throw new IOException($"the log in {folder} no longer contains position {position}");
            var readLength = RandomAccess.Read(OpenForReading(segment.Position), bytes, position - segment.Position);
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

        // The oldest segment's last entry is at the base index of the second segment.
        while (segments.Count > 1 && segments[1].BaseIndex <= index && Volatile.Read(ref readerCount) == 0)
        {
            (released ??= []).Add(GetSegmentPath(segments[0].Position));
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
        file?.Dispose();
        lock (sync)
        {
            CloseCachedReadHandle();
        }
    }

    /// <summary>The segments in a folder, oldest first.</summary>
    public static string[] GetSegmentFiles(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, "*" + Extension).Order(StringComparer.Ordinal)]
        : [];

    private static long ParsePosition(string path) =>
        Path.GetFileNameWithoutExtension(path) is { Length: NameDigits } name
        && long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var position)
            ? position
            : throw new DataDirectoryException($"{path} is not a valid log file name: move it out of that folder");

    private static SafeFileHandle OpenForAppending(string path, FileMode mode) =>
        File.OpenHandle(path, mode, FileAccess.Write, FileShare.Read, FileOptions.WriteThrough);

    // Entries are read one by one and mostly in order, so the file stays open for the next entry.
    private SafeFileHandle OpenForReading(long position)
    {
        if (cachedReadHandle?.Position != position)
        {
            CloseCachedReadHandle();

            // The last segment is open for writing, so Windows refuses a reader that does not allow writes.
            cachedReadHandle = (position, File.OpenHandle(GetSegmentPath(position), share: FileShare.ReadWrite));
        }

        return cachedReadHandle.Value.File;
    }

    private void CloseCachedReadHandle()
    {
        cachedReadHandle?.File.Dispose();
        cachedReadHandle = null;
    }

    private string GetSegmentPath(long position) => Path.Combine(folder, position.ToString($"D{NameDigits}", CultureInfo.InvariantCulture) + Extension);

    private void LoadAndRepair(
        string path, long position, bool isLast, long? knownEndPosition, LogContent log, ILogger logger)
    {
        if (segments.Count > 0 && position != EndPosition)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the log has a gap before {path}: {GetSegmentPath(EndPosition)} is missing, or {GetSegmentPath(segments[^1].Position)} was truncated");
        }

        var bytes = File.ReadAllBytes(path);
        var (validLength, baseIndex) = ReadFrames(path, bytes, position, log);
        EndPosition = position + validLength;
        ThrowIfDamaged(path, bytes, validLength, isLast, knownEndPosition);
        if (validLength == 0)
        {
            File.Delete(path); // The power failed while this file was being created.
            DurableFile.SynchronizeDirectory(folder);
            return;
        }

        segments.Add(new Segment(position, baseIndex));
        log.EvictPayloads(log.LastIndex, this);
        if (validLength < bytes.Length)
        {
            StorageLog.IncompleteWriteRemoved(logger, path, bytes.Length - validLength);
        }

        var mayBeOnlyInPageCache = isLast && EndPosition > (knownEndPosition ?? 0);
        if (validLength < bytes.Length || mayBeOnlyInPageCache)
        {
            DurableFile.Write(path, bytes.AsSpan(0, validLength));
        }
    }

    private void ThrowIfDamaged(string path, byte[] bytes, int validLength, bool isLast, long? knownEndPosition)
    {
        var isWhollyValid = validLength > 0 && validLength == bytes.Length;
        var isEndLost = isLast && EndPosition < knownEndPosition;
        if (isEndLost && isWhollyValid)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the last {knownEndPosition - EndPosition} bytes of the log are lost: "
                + $"{GetSegmentPath(EndPosition)} is missing, or {path} was truncated");
        }

        // Old files are deleted only after a later file has a frame. So if files were deleted, the oldest remaining
        // file must have a valid frame.
        var isOldestSegmentLost = validLength == 0 && segments.Count == 0 && EndPosition > 0;
        if (isOldestSegmentLost || isEndLost || ContinuesAfterInvalidFrame(bytes, validLength, isLast))
        {
            throw DataDirectoryException.CreateForDamage(
                $"the log is damaged: {path} is invalid after byte {validLength}");
        }

        if (knownEndPosition is null && !isWhollyValid)
        {
            var remedy = validLength == 0 ? $"remove {path}" : $"truncate {path} to {validLength} bytes";
            throw DataDirectoryException.CreateForDamage(
                $"{path} is invalid after byte {validLength}, and the log's end marker "
                + $"{Path.Combine(folder, LogEndMarker.FileName)} is missing or damaged. "
                + $"Acknowledged writes may be lost. To accept that loss, {remedy}");
        }
    }

    private bool ContinuesAfterInvalidFrame(byte[] bytes, int validLength, bool isLast)
    {
        if (validLength == bytes.Length)
        {
            return false;
        }

        return !isLast || LogFrame.ContainsLaterFrame(bytes.AsSpan(validLength), EndPosition);
    }

    // Reads up to the first invalid frame. The first frame holds the index after which the segment begins.
    private static (int ValidLength, long BaseIndex) ReadFrames(
        string path, byte[] bytes, long position, LogContent log)
    {
        var baseIndex = log.LastIndex;
        var offset = 0;
        while (true)
        {
            var size = LogFrame.GetValidFrameSize(bytes.AsSpan(offset), position + offset);
            if (size == 0)
            {
                return (offset, baseIndex);
            }

            var recordsOffset = offset + LogFrame.HeaderSize;
            ReadRecords(path, bytes.AsMemory(recordsOffset, size - LogFrame.HeaderSize), position + recordsOffset, log);
            if (offset == 0)
            {
                baseIndex = log.LastIndex;
            }

            offset += size;
        }
    }

    private static void ReadRecords(string path, ReadOnlyMemory<byte> records, long position, LogContent log)
    {
        try
        {
            LogRecords.Read(records, position, log);
        }
        catch (DataDirectoryException e)
        {
            throw new DataDirectoryException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private sealed record Segment(long Position, long BaseIndex);
}
