using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>Opens the first release's log, which is DotNext's write-ahead log, so that it can be converted.</summary>
internal static class LegacyLogReader
{
    /// <summary>Returns the options with which the log was written.</summary>
    public static WriteAheadLog.Options CreateOptions(string path) => new()
    {
        Location = path,
        ChunkSize = LogFiles.DataPageSize,
        MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
        HashAlgorithm = WriteAheadLog.IntegrityHashAlgorithm.XxHash3,
    };

    /// <summary>Opens the log, and checks every entry against its hash.</summary>
    /// <exception cref="DataDirectoryException">A file is damaged; the message names it or its folder.</exception>
    public static async Task<WriteAheadLog> OpenAsync(DataDirectory directory, ISnapshot? snapshot, ILogger logger)
    {
        var path = directory.LegacyLogPath;
        LogCheck.CheckAndRepair(path, LogSealRecord.ReadNewest(directory.SealPath), logger);
        LogFiles.PadShortPages(path);
        var skipper = new EntrySkipper(snapshot);
        var log = new WriteAheadLog(CreateOptions(path), skipper);
        try
        {
            // The call verifies the entries synchronously. Its task then waits until they are applied.
            var initialization = log.InitializeAsync(CancellationToken.None);
            if (!initialization.IsFaulted)
            {
                skipper.Start();
            }

            await initialization;
            return log;
        }
        catch (Exception e)
        {
            // Damaged metadata makes DotNext throw various exceptions, not just a hash mismatch.
            await log.DisposeAsync();
            throw LogFailure.CreateException(path, e, hasCheckFailed: true);
        }
    }

    // DotNext's log starts to apply entries in its constructor, and must not walk through a damaged log.
    private sealed class EntrySkipper(ISnapshot? snapshot) : IStateMachine
    {
        private readonly TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ISnapshot? Snapshot => snapshot;

        public void Start() => started.SetResult();

        public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => ValueTask.CompletedTask;

        public async ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            await started.Task.WaitAsync(token);
            return entry.Index;
        }
    }
}
