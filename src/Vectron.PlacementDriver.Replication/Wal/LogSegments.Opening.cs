using System.Globalization;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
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
    /// The position that the log is known to have reached, from a separate file: the <see cref="LogEndMarker"/>.
    /// It is 0 for a new log, and null if that marker is lost.
    /// </param>
    /// <param name="content">Receives the records that are read from the files.</param>
    /// <param name="logger">Where to report an incomplete write.</param>
    /// <exception cref="DataDirectoryException">A file is missing or damaged. The message names the file.</exception>
    public static LogSegments Open(string folder, long? knownEndPosition, LogContent content, ILogger logger)
    {
        var opened = new LogSegments(folder);
        var files = GetSegmentFiles(folder);
        var mayHaveBeenWritten = knownEndPosition != 0;
        if (files.Length == 0 && mayHaveBeenWritten)
        {
            throw new DataDirectoryException($"the log files in {folder} are missing. {DataDirectoryException.Advice}");
        }

        var positions = Array.ConvertAll(files, ParsePosition);
        for (var i = 0; i < files.Length; i++)
        {
            var isLast = i == files.Length - 1;
            opened.LoadAndRepair(files[i], positions[i], isLast, knownEndPosition, content, logger);
        }

        if (opened.segments.Count == 0)
        {
            opened.StartSegment(new SegmentStart(content.LastIndex, content.LastTerm, content.Vote));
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
        string path, long position, bool isLast, long? knownEndPosition, LogContent content, ILogger logger)
    {
        ThrowIfGapBefore(path, position);
        var bytes = FileSizeLimit.LogSegment.ReadBytes(path);
        var (validLength, baseIndex) = ReadFrames(path, bytes, position, content);
        var file = new LoadedFile(path, position, bytes, validLength, isLast);
        EndPosition = file.EndPosition;

        ThrowIfLogEndsBeforeMarker(file, knownEndPosition);
        if (!file.IsWhollyValid)
        {
            RequireInterruptedWrite(file, isEndMarkerLost: knownEndPosition is null);
        }

        if (!file.HasValidFrame)
        {
            File.Delete(path); // The power failed while this file was being created.
            DurableFile.SynchronizeDirectory(folder);
            return;
        }

        segments.Add(new Segment(position, baseIndex));
        content.EvictPayloads(content.LastIndex, this); // Keeps a long log from filling the memory.
        RewriteValidPartIfNeeded(file, knownEndPosition, logger);
    }

    // Each file must begin where the valid frames of the previous files end.
    private void ThrowIfGapBefore(string path, long position)
    {
        if (segments.Count > 0 && position != EndPosition)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the log has a gap before {path}: {GetSegmentPath(EndPosition)} is missing, "
                + $"or {GetSegmentPath(segments[^1].Position)} was truncated");
        }
    }

    // Reads up to the first invalid frame. BaseIndex is the log index just before the file's entries.
    private static (int ValidLength, long BaseIndex) ReadFrames(
        string path, byte[] bytes, long position, LogContent content)
    {
        var baseIndex = content.LastIndex;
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
            ReadRecords(path, records, position + recordsOffset, content);
            if (offset == 0)
            {
                // The first frame holds only the start record, so the log now ends just before the segment's entries.
                baseIndex = content.LastIndex;
            }

            offset += size;
        }
    }

    private static void ReadRecords(string path, ReadOnlyMemory<byte> records, long position, LogContent content)
    {
        try
        {
            LogRecords.Read(records, position, content);
        }
        catch (DataDirectoryException e)
        {
            throw new DataDirectoryException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private void ThrowIfLogEndsBeforeMarker(LoadedFile file, long? knownEndPosition)
    {
        if (!file.EndsLogBefore(knownEndPosition))
        {
            return;
        }

        if (file.IsWhollyValid)
        {
            throw DataDirectoryException.CreateForDamage(
                $"the last {knownEndPosition - file.EndPosition} bytes of the log are lost: "
                + $"{GetSegmentPath(file.EndPosition)} is missing, or {file.Path} was truncated");
        }

        throw CreateInvalidFrameError(file);
    }

    // The file is empty or has an invalid frame. Throws unless an interrupted write is the only possible cause.
    private void RequireInterruptedWrite(LoadedFile file, bool isEndMarkerLost)
    {
        // Old files are deleted only after a later file has a frame, so the oldest remaining file must have a frame.
        var isOldestFile = segments.Count == 0;
        var followsDeletedFiles = isOldestFile && file.Position > 0;
        if (followsDeletedFiles && !file.HasValidFrame)
        {
            throw CreateInvalidFrameError(file);
        }

        // No write can follow an interrupted write.
        if (file.HasInvalidFrame && file.ContinuesAfterInvalidFrame())
        {
            throw CreateInvalidFrameError(file);
        }

        // Without the end marker, an interrupted write looks the same as damage to an acknowledged write.
        if (isEndMarkerLost)
        {
            throw CreatePossibleLossError(file);
        }
    }

    private static void RewriteValidPartIfNeeded(LoadedFile file, long? knownEndPosition, ILogger logger)
    {
        if (file.HasInvalidFrame)
        {
            StorageLog.IncompleteWriteRemoved(logger, file.Path, file.InvalidLength);
        }

        // If a write fails, the kernel keeps the frame in the page cache until the next boot. So a last frame beyond
        // the marker may look valid without being on disk. Rewriting it in place might not fix that, so the whole file
        // is replaced with a fresh copy.
        var mayExtendPastMarker = knownEndPosition is null || file.EndPosition > knownEndPosition.Value;
        var mayBeOnlyInPageCache = file.IsLast && mayExtendPastMarker;
        if (file.HasInvalidFrame || mayBeOnlyInPageCache)
        {
            DurableFile.Write(file.Path, file.ValidBytes);
        }
    }

    private static DataDirectoryException CreateInvalidFrameError(LoadedFile file) =>
        DataDirectoryException.CreateForDamage(
            $"the log is damaged: {file.Path} is invalid after byte {file.ValidLength}");

    private DataDirectoryException CreatePossibleLossError(LoadedFile file)
    {
        var remedy = file.HasValidFrame ? $"truncate {file.Path} to {file.ValidLength} bytes" : $"remove {file.Path}";
        return DataDirectoryException.CreateForDamage(
            $"{file.Path} is invalid after byte {file.ValidLength}, and the log's end marker "
            + $"{Path.Combine(folder, LogEndMarker.FileName)} is missing or damaged. "
            + $"Acknowledged writes may be lost. To accept that loss, {remedy}");
    }

    /// <summary>A segment file that was just read. Its first <c>validLength</c> bytes are valid frames.</summary>
    private sealed class LoadedFile(string path, long position, byte[] bytes, int validLength, bool isLast)
    {
        public string Path => path;

        public bool IsLast => isLast;

        /// <summary>Where the file begins in the log.</summary>
        public long Position => position;

        /// <summary>Where the file's valid frames end in the log.</summary>
        public long EndPosition => position + validLength;

        public ReadOnlySpan<byte> ValidBytes => bytes.AsSpan(0, validLength);

        public int ValidLength => validLength;

        public int InvalidLength => bytes.Length - validLength;

        public bool HasValidFrame => ValidLength > 0;

        public bool HasInvalidFrame => InvalidLength > 0;

        public bool IsWhollyValid => HasValidFrame && !HasInvalidFrame;

        public bool EndsLogBefore(long? knownEndPosition) =>
            knownEndPosition is not null && isLast && EndPosition < knownEndPosition;

        /// <summary>Whether another file follows, or a later frame in this file.</summary>
        public bool ContinuesAfterInvalidFrame() =>
            !isLast || LogFrame.ContainsLaterFrame(bytes.AsSpan(validLength), EndPosition);
    }
}
