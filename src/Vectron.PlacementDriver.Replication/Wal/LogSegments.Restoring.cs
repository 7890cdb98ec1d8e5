using Vectron.PlacementDriver.Platform.Files;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Finds and replaces segments that were deleted, moved or emptied while the log was open.</summary>
/// <remarks>A position is a byte offset in the whole log. Each file is named after the position of its start.</remarks>
internal sealed partial class LogSegments
{
    /// <summary>Called with the log's folder before a segment is created in it.</summary>
    public Action<string>? EnsureFolder { get; set; }

    /// <summary>Returns the path of a lost segment; null if there is none. Only reliable while nothing is written.</summary>
    public string? FindLostFile()
    {
        // Segment i runs from bounds[i] to bounds[i + 1].
        long[] bounds;
        lock (sync)
        {
            bounds = [.. segments.Select(segment => segment.Position), EndPosition];
        }

        for (var i = 0; i < bounds.Length - 1; i++)
        {
            if (!IsIntact(bounds[i], bounds[i + 1]))
            {
                return GetSegmentPath(bounds[i]);
            }
        }

        return null;
    }

    /// <summary>Replaces all segments with one that holds these entries. If the write fails, the old ones stay in use.</summary>
    /// <param name="start">What precedes the entries. A snapshot at that index must be on disk.</param>
    /// <param name="entries">
    /// The entries. Their payloads must be in memory. Each entry is updated with its payload's new position.
    /// </param>
    public void ReplaceAll(SegmentStart start, LogEntry[] entries)
    {
        var segmentPosition = EndPosition;
        var (bytes, payloadOffsets) = EncodeSegment(segmentPosition, start, entries);
        var path = GetSegmentPath(segmentPosition);
        WriteSegmentDurably(path, bytes);

        // The new segment is on disk, so appends and reads can switch to it.
        var oldFile = Interlocked.Exchange(ref lastSegmentFile, OpenForAppending(path, FileMode.Open));
        oldFile?.Dispose();
        PointEntriesAtNewSegment(entries, segmentPosition, payloadOffsets);
        lock (sync)
        {
            segments.Clear();
            segments.Add(new Segment(segmentPosition, start.BaseIndex));
            EndPosition = segmentPosition + bytes.Length;
            CloseCachedReadHandle();
        }

        DeleteSegmentFilesExcept(path);
    }

    // Returns the content of a segment file, and where each entry's payload begins in that file.
    private static (byte[] Bytes, int[] PayloadOffsets) EncodeSegment(
        long position, SegmentStart start, LogEntry[] entries)
    {
        var startFrame = LogFrame.Create();
        LogRecords.Write(startFrame, start);
        var startBytes = CompleteFrame(startFrame, position);
        if (entries.Length == 0)
        {
            // A frame without records is invalid, so no second frame follows.
            return (Bytes: startBytes.ToArray(), PayloadOffsets: []);
        }

        var entryFrame = LogFrame.Create();
        var firstIndex = start.BaseIndex + 1;
        var payloadOffsets = new int[entries.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            LogRecords.Write(entryFrame, firstIndex + i, entries[i]);
            var recordEnd = startBytes.Length + entryFrame.WrittenCount;
            payloadOffsets[i] = recordEnd - entries[i].Length; // The payload is the last part of its record.
        }

        var entryBytes = CompleteFrame(entryFrame, position + startBytes.Length);
        return ([.. startBytes, .. entryBytes], payloadOffsets);
    }

    private void WriteSegmentDurably(string path, byte[] bytes)
    {
        // The log's folder may have been deleted too. A recreated folder is durable only once its parent is flushed.
        EnsureFolder?.Invoke(folder);
        DurableFile.SynchronizeDirectory(Path.GetDirectoryName(folder)!);
        DurableFile.Write(path, bytes);
    }

    private static void PointEntriesAtNewSegment(LogEntry[] entries, long segmentPosition, int[] payloadOffsets)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            var payloadPosition = segmentPosition + payloadOffsets[i];
            entries[i].Position = payloadPosition;
        }
    }

    private void DeleteSegmentFilesExcept(string keptPath)
    {
        foreach (var path in GetSegmentFiles(folder))
        {
            var isNamedLikeSegment = Path.GetFileNameWithoutExtension(path).Length == NameDigits;
            if (isNamedLikeSegment && path != keptPath)
            {
                File.Delete(path);
            }
        }

        DurableFile.SynchronizeDirectory(folder);
    }

    // A segment is intact if its file is long enough and its first header is not all zeros. The length alone is not
    // enough: the next write to an emptied file restores the length, and leaves zeros before the written bytes.
    private bool IsIntact(long position, long endPosition)
    {
        try
        {
            using var segment = File.OpenHandle(GetSegmentPath(position), share: FileShare.ReadWrite);
            if (RandomAccess.GetLength(segment) < endPosition - position)
            {
                return false;
            }

            Span<byte> header = stackalloc byte[LogFrame.HeaderSize];
            var hasHeader = RandomAccess.Read(segment, header, 0) == header.Length;
            return hasHeader && header.ContainsAnyExcept((byte)0);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Assume that the file is intact, because the error may have another cause, such as too many open files.
            return true;
        }
    }
}
