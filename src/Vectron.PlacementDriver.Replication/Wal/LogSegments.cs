using System.Buffers;
using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The files of the log. Each is named after its position in the log and is only ever appended to, one <see cref="LogFrame"/> per
/// write. A write is on disk when it returns.
/// </summary>
/// <remarks>
/// Only the last frame can be incomplete after a power failure, because each write waits for the previous write. That
/// frame was never acknowledged, so it is removed. Any other invalid frame is damage. The last frame may also look
/// valid although its write failed, because the kernel keeps it in the page cache until the next boot. Rewriting that
/// frame in place may not help, so its file is replaced with a copy.
/// </remarks>
internal sealed class LogSegments : IDisposable
{
    private const string Extension = ".log";
    private const int NameDigits = 20;
    private const long MaxSegmentBytes = 16 << 20;
    private const int EmptySegmentBytes = LogFrame.HeaderSize + LogRecords.StartSize;

    private readonly Lock sync = new();
    private readonly string folder;
    private readonly List<Segment> segments = [];
    private SafeFileHandle? file;
    private (long Position, SafeFileHandle File)? lastRead;
    private int readers;

    private LogSegments(string folder) => this.folder = folder;

    /// <summary>Called when a read finds damage. Throwing is not enough: code that sends to a follower would mistake it for a network fault.</summary>
    public Action<IOException>? OnDamage { get; set; }

    /// <summary>Where the next frame begins.</summary>
    public long End { get; private set; }

    /// <summary>Bytes in the last segment.</summary>
    public long LastSegmentBytes => End - segments[^1].Position;

    /// <summary>Whether the next frame should start a new segment.</summary>
    public bool IsFull => LastSegmentBytes >= MaxSegmentBytes;

    /// <summary>Whether a folder holds more than an empty log.</summary>
    public static bool HasContent(string folder) =>
        FilesIn(folder) is var files && (files.Length > 1 || files.Any(path => new FileInfo(path).Length > EmptySegmentBytes));

    /// <summary>Whether a folder holds a log.</summary>
    public static bool Exist(string folder) => FilesIn(folder).Length > 0;

    /// <summary>Checks all files and reads them.</summary>
    /// <param name="folder">The log's folder. If it has no files, an empty log is created.</param>
    /// <param name="known">A position that the log is known to have reached; null if the log exists but its end file is lost.</param>
    /// <param name="log">Receives the content.</param>
    /// <param name="logger">Where to report an incomplete write.</param>
    /// <exception cref="DataDirectoryException">A file is missing or damaged; the message names it.</exception>
    public static LogSegments Open(string folder, long? known, LogContent log, ILogger logger)
    {
        var opened = new LogSegments(folder);
        var files = FilesIn(folder);
        if (files.Length == 0 && known != 0)
        {
            throw new DataDirectoryException($"the log files in {folder} are missing. {DataDirectoryException.Advice}");
        }

        var positions = Array.ConvertAll(files, PositionOf);
        for (var i = 0; i < files.Length; i++)
        {
            opened.Read(files[i], positions[i], i == files.Length - 1, known, log, logger);
        }

        if (opened.segments.Count == 0)
        {
            opened.Begin(new LogStart(log.LastIndex, log.LastTerm, log.Vote));
        }
        else
        {
            opened.file = OpenForAppending(opened.PathOf(opened.segments[^1].Position), FileMode.Open);
        }

        return opened;
    }

    /// <summary>Starts a new segment.</summary>
    public void Begin(LogStart start)
    {
        var path = PathOf(End);
        var frame = LogFrame.New();
        LogRecords.Write(frame, start);
        file?.Dispose();
        file = OpenForAppending(path, FileMode.Create);
        lock (sync)
        {
            segments.Add(new Segment(End, start.BaseIndex));
        }

        _ = Write(frame);
        DurableFile.SynchronizeDirectory(folder);
    }

    /// <summary>Fills in a frame's header, writes the frame, and waits until it is on disk.</summary>
    /// <returns>The frame's position in the log.</returns>
    public long Write(ArrayBufferWriter<byte> frame)
    {
        var position = End;
        _ = MemoryMarshal.TryGetArray(frame.WrittenMemory, out var bytes);
        LogFrame.Finish(bytes, position);
        RandomAccess.Write(file!, bytes, position - segments[^1].Position);
        End += bytes.Count;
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
            segment = segments.FindLast(each => each.Position <= position) ?? throw new IOException($"the log in {folder} no longer contains position {position}");
            if (RandomAccess.Read(OpenForReading(segment.Position), bytes, position - segment.Position) == length && XxHash3.HashToUInt64(bytes) == hash)
            {
                return bytes;
            }
        }

        var damage = new IOException($"{PathOf(segment.Position)} was damaged while this node was running");
        OnDamage?.Invoke(damage);
        throw damage;
    }

    /// <summary>Prevents <see cref="ReleaseUpTo"/> from releasing segments until <see cref="EndReading"/>.</summary>
    public void BeginReading() => Interlocked.Increment(ref readers);

    /// <summary>Ends a read that <see cref="BeginReading"/> started.</summary>
    public void EndReading() => Interlocked.Decrement(ref readers);

    /// <summary>Releases the segments that hold only entries up to an index, unless a read is in progress.</summary>
    /// <returns>Their files, oldest first, for the caller to delete; null for none.</returns>
    public List<string>? ReleaseUpTo(long index)
    {
        List<string>? released = null;
        while (segments.Count > 1 && segments[1].BaseIndex <= index && Volatile.Read(ref readers) == 0)
        {
            (released ??= []).Add(PathOf(segments[0].Position));
            lock (sync)
            {
                segments.RemoveAt(0);
                CloseLastRead();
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
            CloseLastRead();
        }
    }

    /// <summary>The segments in a folder, oldest first.</summary>
    public static string[] FilesIn(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateFiles(folder, "*" + Extension).Order(StringComparer.Ordinal)]
        : [];

    private static long PositionOf(string path) =>
        Path.GetFileNameWithoutExtension(path) is { Length: NameDigits } name
        && long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var position)
            ? position
            : throw new DataDirectoryException($"{path} is not a valid log file name: move it out of that folder");

    private static SafeFileHandle OpenForAppending(string path, FileMode mode) =>
        File.OpenHandle(path, mode, FileAccess.Write, FileShare.Read, FileOptions.WriteThrough);

    // Entries are read one by one and mostly in order, so the file stays open for the next entry.
    private SafeFileHandle OpenForReading(long position)
    {
        if (lastRead?.Position != position)
        {
            CloseLastRead();
            lastRead = (position, File.OpenHandle(PathOf(position)));
        }

        return lastRead.Value.File;
    }

    private void CloseLastRead()
    {
        lastRead?.File.Dispose();
        lastRead = null;
    }

    private string PathOf(long position) => Path.Combine(folder, position.ToString($"D{NameDigits}", CultureInfo.InvariantCulture) + Extension);

    private void Read(string path, long position, bool isLast, long? known, LogContent log, ILogger logger)
    {
        if (segments.Count > 0 && position != End)
        {
            throw DataDirectoryException.Damaged(
                $"the log has a gap before {path}: {PathOf(End)} is missing, or {PathOf(segments[^1].Position)} was truncated");
        }

        var bytes = File.ReadAllBytes(path);
        var baseIndex = log.LastIndex;
        var read = 0;
        for (int size; (size = LogFrame.SizeOf(bytes.AsSpan(read), position + read)) > 0; read += size)
        {
            Parse(path, bytes.AsMemory(read + LogFrame.HeaderSize, size - LogFrame.HeaderSize), position + read + LogFrame.HeaderSize, log);
            baseIndex = read == 0 ? log.LastIndex : baseIndex;
        }

        End = position + read;
        var isOldestSegmentLost = read == 0 && segments.Count == 0 && position > 0; // Earlier files are deleted only after this one has a frame.
        if (isLast && End < known && read > 0 && read == bytes.Length)
        {
            throw DataDirectoryException.Damaged($"the last {known - End} bytes of the log are lost: {PathOf(End)} is missing, or {path} was truncated");
        }

        if (isOldestSegmentLost || (isLast && End < known) || (read < bytes.Length && (!isLast || LogFrame.FollowsIn(bytes.AsSpan(read), End))))
        {
            throw DataDirectoryException.Damaged($"the log is damaged: {path} is invalid after byte {read}");
        }

        if (known is null && (read == 0 || read < bytes.Length))
        {
            throw DataDirectoryException.Damaged(
                $"{path} is invalid after byte {read}, and the log's end marker {Path.Combine(folder, LogEnd.FileName)} is missing or " +
                $"damaged. Acknowledged writes may be lost. To accept that, {(read == 0 ? $"remove {path}" : $"truncate {path} to {read} bytes")}");
        }

        if (read == 0)
        {
            File.Delete(path); // The power failed while this file was being created.
            DurableFile.SynchronizeDirectory(folder);
            return;
        }

        segments.Add(new Segment(position, baseIndex));
        log.Shrink(log.LastIndex, this);
        if (read < bytes.Length)
        {
            StorageLog.IncompleteWriteRemoved(logger, path, bytes.Length - read);
        }

        if (read < bytes.Length || (isLast && End > (known ?? 0)))
        {
            DurableFile.Write(path, bytes.AsSpan(0, read));
        }
    }

    private static void Parse(string path, ReadOnlyMemory<byte> records, long position, LogContent log)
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
