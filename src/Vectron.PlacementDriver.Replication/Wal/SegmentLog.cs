using System.Diagnostics;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// The write-ahead log: stores entries, terms and votes in one stream. All pending records are written together. A
/// leader sends an entry to the followers while it is still writing the entry. A follower acknowledges an entry only
/// after writing it to disk.
/// </summary>
/// <remarks>
/// DotNext accepts only logs that derive from its own log class. The base class therefore gets its own empty log,
/// in a separate folder. That log is never used: the members marked <c>new</c> take the place of the base class's.
/// <para>
/// This file has the shared fields, and the calls that append. <c>SegmentLog.Writing.cs</c> takes their records to
/// disk. The other parts are Opening, Reading, Committing, Votes, Snapshots and Restoring.
/// </para>
/// </remarks>
internal sealed partial class SegmentLog : WriteAheadLog, INodeLog
{
    // An entry up to this size is applied on the committing thread. A larger entry would block that thread for too
    // long.
    private const int MaxInlineBytes = 64 * 1024;

    // Guards the log in memory: content, the pending records, commitIndex, lastSequence and wasLastAppendAsLeader.
    private readonly Lock sync = new();

    // Held while the segment files are written. A thread that needs both locks takes this lock first.
    private readonly Lock writeLock = new();

    private readonly string folder;
    private readonly LogContent content;

    // A small file with the log's last known end and commit index.
    private readonly LogEndMarker endMarker;

    private readonly LogSegments segments;
    private readonly LogApplier applier;
    private readonly LogCleaner cleaner;
    private readonly ReplicatedStateMachine stateMachine;
    private readonly FreeSpaceGuard freeSpace;

    // Lets tests delay the write of a follower's entries; null outside tests.
    private readonly Func<CancellationToken, Task>? beforeFlush;

    private long commitIndex;

    // Whether this node appended the latest entries as the leader, rather than received them. Only the leader
    // applies entries on the committing thread.
    private bool wasLastAppendAsLeader;

    private SegmentLog(
        string folder, LogContent content, LogSegments segments, LogEndMarker endMarker, ReplicatedStateMachine stateMachine, DiskMonitor disk,
        LogCleaner cleaner, Func<CancellationToken, Task>? beforeFlush)
        : base(new Options { Location = RecreateUnusedFolder(folder) }, new UnusedStateMachine())
    {
        this.folder = folder;
        this.content = content;
        this.segments = segments;
        this.endMarker = endMarker;
        this.stateMachine = stateMachine;
        this.cleaner = cleaner;
        this.beforeFlush = beforeFlush;
        Disk = disk;
        freeSpace = new FreeSpaceGuard(folder);
        nextSegmentStart = CreateSegmentStart();
        applier = new LogApplier(stateMachine, FindCommittedEntry, onApplied: endMarker.AdvanceCommitIndex);
        segments.OnCorruption = applier.Fail;
        AlignWithSnapshot();

        // The end marker may be out of date, but the entries that the snapshot has replaced are certainly committed.
        var recordedCommitIndex = Math.Min(endMarker.CommitIndex, content.LastIndex);
        commitIndex = Math.Max(content.BaseIndex, recordedCommitIndex);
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

    /// <summary>If the disk is almost full, fails the log for good and throws.</summary>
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
            // The applier wraps every failure in an IOException, so only the inner exception shows a disk error.
            throw DataDirectory.WrapDiskError(folder, e.InnerException);
        }
        catch (IOException e)
        {
            var isEntryUnreadable = e.InnerException is UnreadableStateException or InvalidDataException;
            throw LogFailure.CreateException(folder, e, hasCheckFailed: isEntryUnreadable);
        }
    }

    /// <summary>Appends an entry as the leader, and returns its index without waiting for the disk.</summary>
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

            wasLastAppendAsLeader = true;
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
        ScheduleBackgroundWrite();
        return index;
    }

    /// <summary>Stores one entry from the leader, or installs the leader's snapshot, at the given index.</summary>
    public new async ValueTask AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        if (!entry.IsSnapshot)
        {
            var entries = new LogEntryProducer<TEntry>([entry]);
            await AppendAsync(entries, startIndex, skipCommitted: false, cancellationToken);
            return;
        }

        ThrowIfDiskFull();
        await applier.RunWhilePausedAsync(
            () => InstallSnapshotAsync(entry, startIndex, cancellationToken), cancellationToken);
    }

    /// <summary>Stores entries from the leader, and returns once they are on disk.</summary>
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

            AddEntriesFromLeader(copies, startIndex, skipCommitted);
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
        // The leader counts itself toward the majority while it is still writing the entry. The commit must wait for
        // that write, or a power failure could leave the entry on fewer nodes than a majority.
        // nextWrite completes when a write ends. Read it before each check, so that no such end is missed.
        var awaitedWrite = Volatile.Read(ref nextWrite);
        while (IsWaitingForDisk(endIndex))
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

    // DotNext's base class needs a folder for its own log, which is never used. The folder is recreated on every open.
    private static string RecreateUnusedFolder(string folder)
    {
        var unused = Path.Combine(folder, "unused");
        DurableFile.DeleteDirectory(unused);
        return Directory.CreateDirectory(unused).FullName;
    }
}
