using System.Buffers;
using System.Diagnostics;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The write-ahead log: stores entries, terms and votes in one stream. All pending records are written together. A
/// leader sends an entry to the followers while it is still writing the entry. A follower acknowledges an entry only
/// after writing it to disk.
/// </summary>
/// <remarks>
/// DotNext accepts only logs that derive from its own log class. The base class therefore gets its own empty log,
/// in a separate folder. That log is never used.
/// </remarks>
internal sealed partial class SegmentLog : WriteAheadLog, INodeLog
{
    // An entry up to this size is applied on the committing thread. A larger entry would block that thread for too
    // long.
    private const int MaxInlineBytes = 64 * 1024;

    private readonly Lock sync = new();
    private readonly Lock writeLock = new();
    private readonly string folder;
    private readonly LogContent content;
    private readonly LogEndMarker endMarker;
    private readonly LogSegments segments;
    private readonly LogApplier applier;
    private readonly LogCleaner cleaner;
    private readonly ReplicatedStateMachine stateMachine;
    private readonly Func<CancellationToken, Task>? beforeFlush;
    private readonly FreeSpaceGuard freeSpace;

    // New records collect in the pending frame while the active frame is written to disk. Each write swaps the two.
    private ArrayBufferWriter<byte> pendingFrame = LogFrame.Create();
    private ArrayBufferWriter<byte> activeFrame = LogFrame.Create();
    private List<(LogEntry Entry, int Offset)> pendingEntries = [];
    private List<(LogEntry Entry, int Offset)> activeEntries = [];

    // The last entry and the vote as of the last write. A new segment begins with this record.
    private SegmentStart nextSegmentStart;
    private long commitIndex;

    // Entries are numbered as they are added, because an index can be reused. Those up to durableSequence are on disk.
    private long lastSequence;
    private long durableSequence;
    private TaskCompletionSource nextWrite = new();
    private int isWriteScheduled;
    private bool isWriting;

    // Whether this node appended the latest entries as the leader, rather than received them.
    private bool isLeader;

    private SegmentLog(
        string folder, LogContent content, LogSegments segments, LogEndMarker endMarker, ReplicatedStateMachine stateMachine, DiskMonitor disk,
        LogCleaner cleaner, Func<CancellationToken, Task>? beforeFlush)
        : base(new Options { Location = RecreateUnusedFolder(folder) }, new UnusedStateMachine())
    {
        (this.folder, this.content, this.segments, this.endMarker) = (folder, content, segments, endMarker);
        (this.stateMachine, Disk, this.cleaner, this.beforeFlush) = (stateMachine, disk, cleaner, beforeFlush);
        freeSpace = new FreeSpaceGuard(folder);
        nextSegmentStart = CreateSegmentStart();

        // The end marker's values never decrease, so position 0 leaves its position unchanged.
        applier = new LogApplier(stateMachine, FindCommittedEntry, applied => endMarker.Advance(position: 0, applied));
        segments.OnCorruption = applier.Fail;
        AlignWithSnapshot();
        commitIndex = Math.Max(content.BaseIndex, Math.Min(endMarker.CommitIndex, content.LastIndex));
    }

    /// <inheritdoc/>
    public Task<Exception> Failed => applier.Failed;

    /// <inheritdoc/>
    public DiskMonitor Disk { get; }

    /// <inheritdoc/>
    public TracedEntries Traced { get; } = new();

    /// <inheritdoc/>
    public new long LastAppliedIndex => applier.AppliedIndex;

    /// <inheritdoc/>
    public new long LastEntryIndex
    {
        get
        {
            lock (sync)
            {
                return content.LastIndex;
            }
        }
    }

    /// <inheritdoc/>
    public new long LastCommittedEntryIndex => Volatile.Read(ref commitIndex);

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    /// <inheritdoc/>
    public void ThrowIfDiskFull()
    {
        try
        {
            freeSpace.ThrowIfDiskFull();
        }
        catch (IOException exception)
        {
            applier.Fail(exception);
            throw;
        }
    }

    /// <summary>Applies the committed entries.</summary>
    /// <exception cref="DataDirectoryException">An entry cannot be applied, for instance because it is from a newer version.</exception>
    public override async Task InitializeAsync(CancellationToken cancellationToken)
    {
        await cleaner.Completion;
        applier.Signal();
        try
        {
            await applier.WaitAsync(commitIndex, cancellationToken);
        }
        catch (IOException e) when (e.InnerException is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.WrapDiskError(folder, e.InnerException);
        }
        catch (IOException e)
        {
            throw LogFailure.CreateException(folder, e);
        }
    }

    /// <inheritdoc/>
    public new async ValueTask<long> AppendAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        applier.ThrowIfStopped();
        ThrowIfDiskFull();
        var startTimestamp = Stopwatch.GetTimestamp();
        var entryCopy = await LogEntry.CopyAsync(entry, cancellationToken);
        long index;
        lock (sync)
        {
            if (entryCopy.Term < content.LastTerm)
            {
                throw new StaleTermException(entryCopy.Term, content.LastTerm);
            }

            isLeader = true;
            index = content.LastIndex + 1;

            // Record the trace first, because a replication round may send the entry as soon as it is in the log.
            if (entryCopy.Context is PendingBatch { TraceSpan: { } trace })
            {
                Traced.Add(index, trace.Context);
            }

            AddPendingEntry(index, entryCopy);
        }

        ReplicationMetrics.WalAppendTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds);

        // Write in the background, so that the caller can send the entry to the followers meanwhile.
        if (Interlocked.Exchange(ref isWriteScheduled, 1) == 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static log => log.WriteToDiskIgnoringErrors(), this, preferLocal: false);
        }

        return index;
    }

    /// <inheritdoc/>
    public new async ValueTask AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        if (!entry.IsSnapshot)
        {
            await AppendAsync(new LogEntryProducer<TEntry>([entry]), startIndex, skipCommitted: false, cancellationToken);
            return;
        }

        ThrowIfDiskFull();
        await applier.InstallAsync(
            async () =>
            {
                await stateMachine.ApplyAsync(entry, startIndex, ReadOnlySequence<byte>.Empty, context: null, cancellationToken);
                try
                {
                    AlignWithSnapshot();
                }
                catch (Exception e)
                {
                    applier.Fail(e);
                    throw;
                }
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public new async ValueTask AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        if (entries.RemainingCount > 0)
        {
            ThrowIfDiskFull();
            var copies = new List<LogEntry>((int)entries.RemainingCount);
            while (await entries.MoveNextAsync())
            {
                copies.Add(await LogEntry.CopyAsync(entries.Current, cancellationToken));
            }

            AddPendingEntries(copies, startIndex, skipCommitted);
        }

        // Write even without new entries, because the entries of an earlier, abandoned call may not be on disk yet.
        var startTimestamp = Stopwatch.GetTimestamp();
        if (beforeFlush is not null)
        {
            await beforeFlush(cancellationToken);
        }

        WriteToDisk();
        ReplicationMetrics.WalFlushWaitTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds);
    }

    /// <inheritdoc/>
    public new async ValueTask<long> CommitAsync(long endIndex, CancellationToken cancellationToken)
    {
        // The leader counts itself toward the majority while it is still writing the entry. The commit must wait for that write, or a
        // power failure could leave the entry on fewer nodes than a majority.
        // Read nextWrite before each check, so that a write that ends just after the check still ends the wait.
        var awaitedWrite = Volatile.Read(ref nextWrite);
        while (!IsOnDisk(endIndex))
        {
            applier.ThrowIfStopped();
            await awaitedWrite.Task.WaitAsync(cancellationToken);
            awaitedWrite = Volatile.Read(ref nextWrite);
        }

        return Commit(endIndex);
    }

    /// <inheritdoc/>
    public new ValueTask WaitForApplyAsync(CancellationToken cancellationToken) => applier.WaitAsync(applier.AppliedIndex + 1, cancellationToken);

    /// <inheritdoc/>
    public new ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => applier.WaitAsync(index, cancellationToken);

    /// <inheritdoc/>
    protected override async ValueTask DisposeAsyncCore()
    {
        WriteToDiskIgnoringErrors();
        await applier.CloseAsync();
        lock (writeLock)
        {
            segments.Dispose();
            endMarker.Dispose();
        }

        await cleaner.Completion;
        await base.DisposeAsyncCore();
    }
}
