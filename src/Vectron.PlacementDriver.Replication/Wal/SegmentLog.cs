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
/// The write-ahead log: entries, terms and votes in one stream. All pending records share one write. A leader sends an
/// entry to the followers while it is still writing the entry. A follower acknowledges an entry only after writing it
/// to disk.
/// </summary>
/// <remarks>
/// DotNext accepts only logs that derive from its own log class. The base class therefore gets an empty log in a
/// separate folder, which is never used.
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
    private readonly LogEnd endMarker;
    private readonly LogSegments segments;
    private readonly LogApplier applier;
    private readonly LogCleaner cleaner;
    private readonly ReplicatedStateMachine machine;
    private readonly Func<CancellationToken, Task>? beforeFlush;
    private readonly FreeSpace space;
    private ArrayBufferWriter<byte> pendingFrame = LogFrame.New();
    private ArrayBufferWriter<byte> activeFrame = LogFrame.New();
    private List<(LogEntry Entry, int Offset)> pendingEntries = [];
    private List<(LogEntry Entry, int Offset)> activeEntries = [];
    private LogStart nextStart;
    private long commitIndex;
    private long lastSequence;
    private long durableSequence;
    private TaskCompletionSource nextWrite = new();
    private int isWriteDue;
    private bool isWriting;
    private bool isLeader;

    private SegmentLog(
        string folder, LogContent content, LogSegments segments, LogEnd endMarker, ReplicatedStateMachine machine, DiskMonitor disk,
        LogCleaner cleaner, Func<CancellationToken, Task>? beforeFlush)
        : base(new Options { Location = MakeUnusedFolder(folder) }, new UnusedStateMachine())
    {
        (this.folder, this.content, this.segments, this.endMarker) = (folder, content, segments, endMarker);
        (this.machine, Disk, this.cleaner, this.beforeFlush) = (machine, disk, cleaner, beforeFlush);
        space = new FreeSpace(folder);
        nextStart = NextSegmentStart();
        applier = new LogApplier(machine, FindDue, applied => endMarker.Reach(position: 0, applied));
        segments.OnDamage = applier.Fail;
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
    public void RequireSpace()
    {
        try
        {
            space.Require();
        }
        catch (IOException full)
        {
            applier.Fail(full);
            throw;
        }
    }

    /// <summary>Applies the committed entries.</summary>
    /// <exception cref="DataDirectoryException">An entry cannot be applied, for instance because it is from a newer version.</exception>
    public override async Task InitializeAsync(CancellationToken cancellationToken)
    {
        await cleaner.Done;
        applier.Signal();
        try
        {
            await applier.WaitAsync(commitIndex, cancellationToken);
        }
        catch (IOException e) when (e.InnerException is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Explain(folder, e.InnerException);
        }
        catch (IOException e)
        {
            throw LogFailure.Explain(folder, e);
        }
    }

    /// <inheritdoc/>
    public new async ValueTask<long> AppendAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        applier.ThrowIfStopped();
        RequireSpace();
        var began = Stopwatch.GetTimestamp();
        var own = await LogEntry.CopyAsync(entry, cancellationToken);
        long index;
        lock (sync)
        {
            if (own.Term < content.LastTerm)
            {
                throw new StaleTermException(own.Term, content.LastTerm);
            }

            isLeader = true;
            index = content.LastIndex + 1;
            Put(index, own);
        }

        ReplicationMetrics.WalAppendTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
        if (own.Context is PendingBatch { Trace: { } trace })
        {
            Traced.Add(index, trace.Context);
        }

        // Write in the background, so that the caller can send the entry to the followers meanwhile.
        if (Interlocked.Exchange(ref isWriteDue, 1) == 0)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(static log => log.WriteIgnoringErrors(), this, preferLocal: false);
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

        RequireSpace();
        await applier.InstallAsync(
            async () =>
            {
                await machine.ApplyAsync(entry, startIndex, ReadOnlySequence<byte>.Empty, context: null, cancellationToken);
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
            RequireSpace();
            var copies = new List<LogEntry>((int)entries.RemainingCount);
            while (await entries.MoveNextAsync())
            {
                copies.Add(await LogEntry.CopyAsync(entries.Current, cancellationToken));
            }

            PutAll(copies, startIndex, skipCommitted);
        }

        // Write even without new entries, because the entries of an earlier, abandoned call may not be on disk yet.
        var began = Stopwatch.GetTimestamp();
        if (beforeFlush is not null)
        {
            await beforeFlush(cancellationToken);
        }

        Write();
        ReplicationMetrics.WalFlushWaitTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
    }

    /// <inheritdoc/>
    public new async ValueTask<long> CommitAsync(long endIndex, CancellationToken cancellationToken)
    {
        // The leader counts itself toward the majority while it is still writing the entry. The commit must wait for that write, or a
        // power failure could leave the entry on fewer nodes than a majority.
        for (var next = Volatile.Read(ref nextWrite); !IsOnDisk(endIndex); next = Volatile.Read(ref nextWrite))
        {
            applier.ThrowIfStopped();
            await next.Task.WaitAsync(cancellationToken);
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
        WriteIgnoringErrors();
        await applier.CloseAsync();
        lock (writeLock)
        {
            segments.Dispose();
            endMarker.Dispose();
        }

        await cleaner.Done;
        await base.DisposeAsyncCore();
    }
}
