using System.Globalization;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// Reads, verifies and repairs the segment files when the log is opened. A file consists of frames, one for each write.
/// A position is a byte offset in the whole log, and each file is named after the position at which it starts.
/// </summary>
/// <remarks>
/// Only the last frame can be incomplete after a power failure, because each write waits for the previous write. An
/// incomplete last frame was never acknowledged, so it is removed. Any other invalid frame means that the log is
/// corrupt.
/// </remarks>
internal sealed partial class LogSegments
{
    /// <summary>Opens the log, and reads and verifies all its files.</summary>
    /// <param name="folder">The log's folder. If it has no files, an empty log is created.</param>
    /// <param name="knownEndPosition">
    /// The position in the <see cref="LogEndMarker"/>, a separate file. The log has reached at least this position.
    /// It is 0 for a new log, and null if the marker is lost.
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
            var isLast = i == files.Length - 1;
            opened.LoadAndRepair(files[i], positions[i], isLast, knownEndPosition, log, logger);
        }

        if (opened.segments.Count == 0)
        {
            opened.StartSegment(new SegmentStart(log.LastIndex, log.LastTerm, log.Vote));
        }
        else
        {
            var lastPath = opened.GetSegmentPath(opened.segments[^1].Position);
            opened.lastSegmentFile = OpenForAppending(lastPath, FileMode.Open);
        }

        return opened;
    }

    private static long ParsePosition(string path)
    {
        var name = Path.GetFileNameWithoutExtension(path);
        var isNumber = long.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var position);
        if (!isNumber || name.Length != NameDigits)
        {
            throw new DataDirectoryException($"{path} is not a valid log file name: move it out of that folder");
        }

        return position;
    }

    private void LoadAndRepair(
        string path, long position, bool isLast, long? knownEndPosition, LogContent log, ILogger logger)
    {
        // EndPosition is the end of the valid frames that were read so far. Each file must continue there.
        if (segments.Count > 0 && position != EndPosition)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the log has a gap before {path}: {GetSegmentPath(EndPosition)} is missing, "
                + $"or {GetSegmentPath(segments[^1].Position)} was truncated");
        }

        var bytes = File.ReadAllBytes(path);
        var (validLength, baseIndex) = ReadFrames(path, bytes, position, log);
        EndPosition = position + validLength;
        ThrowIfDamaged(path, position, bytes, validLength, isLast, knownEndPosition);

        // Three cases remain:
        // - The whole file is valid, and is kept.
        // - The last file ends with an interrupted write beyond the marker. ReplaceFileIfNeeded cuts that write off.
        // - The file has no valid frame: it is empty, or that interrupted write was its first. It is deleted.
        if (validLength == 0)
        {
            File.Delete(path); // The power failed while this file was being created.
            DurableFile.SynchronizeDirectory(folder);
            return;
        }

        segments.Add(new Segment(position, baseIndex));
        log.EvictPayloads(log.LastIndex, this); // Keeps a long log from filling the memory.
        ReplaceFileIfNeeded(path, bytes, validLength, isLast, knownEndPosition, logger);
    }

    // Reads up to the first invalid frame. BaseIndex is the log index just before the file's entries.
    private static (int ValidLength, long BaseIndex) ReadFrames(
        string path, byte[] bytes, long position, LogContent log)
    {
        var baseIndex = log.LastIndex;
        var offset = 0;
        while (true)
        {
            var size = LogFrame.GetValidFrameSize(bytes.AsSpan(offset), position + offset);
            var isValidFrame = size > 0;
            if (!isValidFrame)
            {
                return (offset, baseIndex);
            }

            var recordsOffset = offset + LogFrame.HeaderSize;
            var records = bytes.AsMemory(recordsOffset, size - LogFrame.HeaderSize);
            ReadRecords(path, records, position + recordsOffset, log);
            if (offset == 0)
            {
                // The first frame holds only the start record, so the log now ends just before the segment's entries.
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

    // Throws unless the file is intact, or merely ends with an interrupted write.
    private void ThrowIfDamaged(
        string path, long position, byte[] bytes, int validLength, bool isLast, long? knownEndPosition)
    {
        var hasEndMarker = knownEndPosition is not null;
        var isWhollyValid = validLength > 0 && validLength == bytes.Length;

        // The log must reach its marker. If it does not, its end is either missing or invalid.
        var endsBeforeMarker = hasEndMarker && isLast && EndPosition < knownEndPosition;
        if (endsBeforeMarker && isWhollyValid)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the last {knownEndPosition - EndPosition} bytes of the log are lost: "
                + $"{GetSegmentPath(EndPosition)} is missing, or {path} was truncated");
        }

        if (endsBeforeMarker)
        {
            throw CreateInvalidFrameError(path, validLength);
        }

        // Old files are deleted only after a later file has a frame, so the oldest remaining file must have a frame.
        var isOldestFile = segments.Count == 0;
        var followsDeletedFiles = isOldestFile && position > 0;
        if (followsDeletedFiles && validLength == 0)
        {
            throw CreateInvalidFrameError(path, validLength);
        }

        if (ContinuesAfterInvalidFrame(bytes, validLength, isLast))
        {
            throw CreateInvalidFrameError(path, validLength);
        }

        // Without the end marker, an interrupted write looks the same as damage to an acknowledged write.
        if (!hasEndMarker && !isWhollyValid)
        {
            throw CreatePossibleLossError(path, validLength);
        }
    }

    private bool ContinuesAfterInvalidFrame(byte[] bytes, int validLength, bool isLast)
    {
        if (validLength == bytes.Length)
        {
            return false; // The file has no invalid frame.
        }

        if (!isLast)
        {
            return true; // The log continues in the next file.
        }

        return LogFrame.ContainsLaterFrame(bytes.AsSpan(validLength), EndPosition);
    }

    private void ReplaceFileIfNeeded(
        string path, byte[] bytes, int validLength, bool isLast, long? knownEndPosition, ILogger logger)
    {
        var endsWithIncompleteFrame = validLength < bytes.Length;
        if (endsWithIncompleteFrame)
        {
            StorageLog.IncompleteWriteRemoved(logger, path, bytes.Length - validLength);
        }

        // If a write fails, the kernel keeps the frame in the page cache until the next boot. So a last frame beyond
        // the marker may look valid without being on disk. Rewriting it in place might not fix that, so the whole file
        // is replaced with a fresh copy.
        var mayExtendPastMarker = knownEndPosition is null || EndPosition > knownEndPosition.Value;
        var mayBeOnlyInPageCache = isLast && mayExtendPastMarker;
        if (endsWithIncompleteFrame || mayBeOnlyInPageCache)
        {
            DurableFile.Write(path, bytes.AsSpan(0, validLength));
        }
    }

    private static DataDirectoryException CreateInvalidFrameError(string path, int validLength) =>
        DataDirectoryException.CreateForDamage($"the log is damaged: {path} is invalid after byte {validLength}");

    private DataDirectoryException CreatePossibleLossError(string path, int validLength)
    {
        var remedy = validLength == 0 ? $"remove {path}" : $"truncate {path} to {validLength} bytes";
        return DataDirectoryException.CreateForDamage(
            $"{path} is invalid after byte {validLength}, and the log's end marker "
            + $"{Path.Combine(folder, LogEndMarker.FileName)} is missing or damaged. "
            + $"Acknowledged writes may be lost. To accept that loss, {remedy}");
    }
}
