using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Wal;
using WriteAheadLog = DotNext.Net.Cluster.Consensus.Raft.StateMachine.WriteAheadLog;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// Converts the first release's log to segments. It copies the term, the vote and all entries after the newest
/// snapshot. The copy is written to a temporary folder that is renamed only when it is complete, so an interrupted
/// conversion simply starts over.
/// </summary>
internal static class LogConversion
{
    // Frames are large because each one costs a synchronous write.
    private const int BytesPerFrame = 1 << 20;

    private const int EntriesPerRead = 1024;

    /// <summary>Converts the log of a data directory. The old log is left in place.</summary>
    /// <exception cref="DataDirectoryException">The old log is damaged, or the disk has no room for a copy.</exception>
    public static void Run(DataDirectory directory, ReplicatedStateMachine machine, ILogger logger)
    {
        ThrowIfDiskIsTooFull(directory);
        Task.Run(() => RunAsync(directory, machine, logger)).GetAwaiter().GetResult();
    }

    private static void ThrowIfDiskIsTooFull(DataDirectory directory)
    {
        var logFiles = new DirectoryInfo(directory.LegacyLogPath).EnumerateFiles("*", SearchOption.AllDirectories);
        var requiredBytes = logFiles.Sum(file => file.Length);
        if (!new FreeSpaceGuard(directory.Path).HasRoomFor(requiredBytes))
        {
            throw new DataDirectoryException(
                $"the log in {directory.LegacyLogPath} must be converted, which needs up to {requiredBytes} free bytes "
                + "plus the log's reserve of 16 MiB. Its data is intact: free that space, and start again");
        }
    }

    private static async Task RunAsync(DataDirectory directory, ReplicatedStateMachine machine, ILogger logger)
    {
        var tempFolder = Directory.CreateDirectory(directory.UnfinishedLogPath).FullName;
        await using (var legacyLog = await LegacyLogReader.OpenAsync(directory, machine.Snapshot, logger))
        {
            var content = CreateInitialContent(directory, machine);
            using var segments = LogSegments.Open(tempFolder, knownEndPosition: 0, content, logger);
            await CopyEntriesAsync(legacyLog, segments, content);

            using var endMarker = new LogEndMarker(Path.Combine(tempFolder, LogEndMarker.FileName));
            endMarker.Advance(segments.EndPosition, legacyLog.LastCommittedEntryIndex);
            endMarker.FlushToDisk();

            var copiedCount = legacyLog.LastEntryIndex - content.BaseIndex;
            StorageLog.LogConverted(logger, copiedCount, content.BaseIndex);
        }

        MoveIntoPlace(tempFolder, directory);
    }

    // The new log begins after its base index, which is the index of the snapshot, or 0 without a snapshot.
    private static LogContent CreateInitialContent(DataDirectory directory, ReplicatedStateMachine machine)
    {
        var content = new LogContent { Vote = LogFiles.ReadVote(directory.LegacyLogPath) };
        var baseIndex = machine.Snapshot?.Index ?? 0;
        var baseTerm = machine.Snapshot?.Term ?? 0;
        content.Reset(baseIndex, baseTerm);
        return content;
    }

    private static async Task CopyEntriesAsync(WriteAheadLog legacyLog, LogSegments segments, LogContent content)
    {
        var copier = new Copier(segments, content);
        for (var first = content.BaseIndex + 1; first <= legacyLog.LastEntryIndex; first += EntriesPerRead)
        {
            var last = Math.Min(legacyLog.LastEntryIndex, first + EntriesPerRead - 1);
            _ = await legacyLog.ReadAsync(copier, first, last, CancellationToken.None);
        }
    }

    private static void MoveIntoPlace(string tempFolder, DataDirectory directory)
    {
        DurableFile.SynchronizeDirectory(tempFolder);
        DurableFile.DeleteDirectory(directory.LogPath); // Remove an unused log folder, if there is one.
        Directory.Move(tempFolder, directory.LogPath);
        DurableFile.SynchronizeDirectory(directory.Path);
    }

    private sealed class Copier(LogSegments segments, LogContent content) : ILogEntryConsumer<IRaftLogEntry, long>
    {
        private long lastIndex = content.BaseIndex;
        private long lastTerm = content.BaseTerm;

        /// <summary>
        /// Receives the entries that DotNext has read, and writes them to the segments. Returns the last entry's index.
        /// </summary>
        public async ValueTask<long> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            var frame = LogFrame.Create();
            for (var i = 0; i < entries.Count; i++)
            {
                var isFrameEmpty = frame.WrittenCount == LogFrame.HeaderSize;
                if (isFrameEmpty && segments.IsLastSegmentFull)
                {
                    segments.StartSegment(new SegmentStart(lastIndex, lastTerm, content.Vote));
                }

                var entry = await LogEntry.CopyAsync(entries[i], cancellationToken);
                lastIndex++;
                LogRecords.Write(frame, lastIndex, entry);
                lastTerm = entry.Term;

                var isFrameFull = frame.WrittenCount >= BytesPerFrame;
                var isLastEntry = i == entries.Count - 1;
                if (isFrameFull || isLastEntry)
                {
                    _ = segments.Write(frame);
                    frame = LogFrame.Create();
                }
            }

            return lastIndex;
        }
    }
}
