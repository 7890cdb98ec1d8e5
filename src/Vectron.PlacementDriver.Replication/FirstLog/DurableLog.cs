using System.Diagnostics;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.FirstLog;

/// <summary>
/// The log of the first release, which clusters below <see cref="FeatureLevels.SegmentLog"/> keep, so that a node can go back to that
/// release. It is the library's, with six guarantees that it does not give. A follower's append returns only when the
/// whole log is on disk, so everything acknowledged is durable. Terms never decrease within the log, so an entry of an ended
/// leadership cannot follow entries of a later one. No entry is applied before every entry has been checked against its hash.
/// The <see cref="LogSeal"/> records what was acknowledged. Replaced entries do not come back after a power failure. And any
/// number of callers may wait for the disk at once; in the library's log, a second one crashes the process.
/// </summary>
internal sealed partial class DurableLog : WriteAheadLog, IAuditTrail<IRaftLogEntry>, INodeLog
{
    private readonly LibraryStateMachine stateMachine;
    private readonly Func<CancellationToken, Task> flush;
    private readonly SemaphoreSlim appending = new(1);
    private readonly SemaphoreSlim waitingForDisk = new(1);
    private readonly EntryGate copying = new();
    private readonly FreeSpace space;
    private readonly LogSeal seal;
    private readonly TaskCompletionSource<Exception> failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string location;
    private long lastTerm;

    private DurableLog(
        Options options, LibraryStateMachine stateMachine, LogSeal seal, DiskWatch disk, Func<CancellationToken, Task>? beforeFlush)
        : base(options, stateMachine)
    {
        this.stateMachine = stateMachine;
        this.seal = seal;
        Disk = disk;
        location = options.Location;
        space = new FreeSpace(location);
        flush = beforeFlush is null ? FlushAsync : async cancellationToken =>
        {
            await beforeFlush(cancellationToken);
            await FlushAsync(cancellationToken);
        };
    }

    /// <inheritdoc/>
    public Task<Exception> Failed => failed.Task;

    /// <inheritdoc/>
    public DiskWatch Disk { get; }

    /// <inheritdoc/>
    public TracedEntries Traced { get; } = new();

    /// <summary>Opens the log of a data directory, or creates it.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="machine">The state machine, already restored.</param>
    /// <param name="disk">Measures the flushes.</param>
    /// <param name="pageSize">The size of the log's pages.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before each flush of a follower's append; null for nothing.</param>
    /// <param name="isReading">Whether the log is only read, so that nothing is applied.</param>
    /// <exception cref="DataDirectoryException">A file is damaged; the message names it.</exception>
    public static DurableLog Open(
        DataDirectory directory, ReplicatedStateMachine machine, DiskWatch disk, int pageSize, ILogger logger,
        Func<CancellationToken, Task>? beforeFlush, bool isReading = false)
    {
        LogFiles.Prepare(directory.FirstLogPath, directory.IsMarked);
        var seal = LogSeal.Open(directory.SealPath);
        try
        {
            LogCheck.Run(directory.FirstLogPath, seal.Current, logger);
            return new DurableLog(OptionsFor(directory.FirstLogPath, pageSize), new LibraryStateMachine(machine, seal, isReading), seal, disk, beforeFlush);
        }
        catch
        {
            seal.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Voted(long term, ClusterMemberId candidate) => seal.Vote(term, candidate);

    private static Options OptionsFor(string path, int pageSize) => new()
    {
        Location = path,
        ChunkSize = pageSize,

        // New data is written with O_SYNC, to the log and its index in parallel. Mapped pages would be synchronized as a whole
        // and one after the other, which takes several times as long.
        MemoryManagement = MemoryManagementStrategy.PrivateMemory,
        HashAlgorithm = IntegrityHashAlgorithm.XxHash3,
    };

    /// <inheritdoc/>
    public void RequireSpace()
    {
        try
        {
            space.Require();
        }
        catch (IOException full)
        {
            _ = failed.TrySetResult(full);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> CopyAsync(long first, long last, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        if (!copying.TryEnter())
        {
            throw new OperationCanceledException("the log is closed");
        }

        try
        {
            return await ReadAsync(new EntryCopier(request), first, last, cancellationToken);
        }
        finally
        {
            copying.Leave();
        }
    }

    /// <summary>Checks every entry against its hash, and only then lets the committed ones be applied.</summary>
    /// <exception cref="DataDirectoryException">An entry is damaged or missing.</exception>
    public override async Task InitializeAsync(CancellationToken cancellationToken)
    {
        // The base class verifies the entries before its first await, so a failure shows at once and the state machine stays closed.
        var initialized = base.InitializeAsync(cancellationToken);
        if (!initialized.IsFaulted)
        {
            stateMachine.Open();
        }

        try
        {
            await initialized;
            if (LastEntryIndex > 0)
            {
                lastTerm = await ReadAsync(LastTermReader.Instance, LastEntryIndex, LastEntryIndex, cancellationToken);
            }

            _ = WatchAsync();
        }
        catch (Exception e) when (e is not (OperationCanceledException or DataDirectoryException))
        {
            // With damaged metadata, the library fails in other ways than with a hash mismatch.
            throw LogFailure.Explain(location, e);
        }
    }

    // The library's log does not wait for readers before it releases its pages, so wait for them here.
    protected override async ValueTask DisposeAsyncCore()
    {
        await copying.CloseAsync();
        await base.DisposeAsyncCore();
        seal.Dispose();
    }

    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
    {
        await appending.WaitAsync(cancellationToken);
        try
        {
            RequireSpace();
            await SettleAsync(cancellationToken);
            if (entry.Term < lastTerm)
            {
                throw new StaleTermException(entry.Term, lastTerm);
            }

            var began = Stopwatch.GetTimestamp();
            var index = await AppendAsync(entry, cancellationToken);
            ReplicationMetrics.WalAppendTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
            if (entry is BinaryLogEntry { Context: PendingBatch { Trace: { } trace } })
            {
                Traced.Add(index, trace.Context);
            }

            lastTerm = entry.Term;
            return index;
        }
        finally
        {
            _ = appending.Release();
        }
    }

    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken cancellationToken)
    {
        await appending.WaitAsync(cancellationToken);
        try
        {
            RequireSpace();
            await SettleAsync(cancellationToken);
            if (!entry.IsSnapshot)
            {
                await PrepareReplacementAsync(startIndex, cancellationToken);
            }

            await AppendAsync(entry, startIndex, cancellationToken);
            lastTerm = Math.Max(lastTerm, entry.Term);
            await SettleAsync(cancellationToken);
        }
        finally
        {
            _ = appending.Release();
        }
    }

    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken cancellationToken)
    {
        int replacements;
        await appending.WaitAsync(cancellationToken);
        try
        {
            await SettleAsync(cancellationToken);
            if (entries.RemainingCount > 0)
            {
                RequireSpace();
                await PrepareReplacementAsync(startIndex, cancellationToken);
                var observed = new TermObserver<TEntry>(entries);
                await AppendAsync(observed, startIndex, skipCommitted, cancellationToken);
                lastTerm = observed.LastTerm;
                await SettleAsync(cancellationToken);
            }

            replacements = seal.Replacements;
        }
        finally
        {
            _ = appending.Release();
        }

        // Flush even when nothing was new: entries that an earlier, abandoned call appended may not be on disk yet.
        var (last, commit, term) = (LastEntryIndex, LastCommittedEntryIndex, ((IPersistentState)this).Term);
        var waiting = Stopwatch.GetTimestamp();
        await WaitForDiskAsync(cancellationToken);
        seal.Reach(last, commit, term, replacements);
        ReplicationMetrics.WalFlushWaitTime.Record(Stopwatch.GetElapsedTime(waiting).TotalSeconds);
    }

    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken cancellationToken)
    {
        await waitingForDisk.WaitAsync(cancellationToken);
        try
        {
            return await CommitAsync(endIndex, cancellationToken);
        }
        finally
        {
            _ = waitingForDisk.Release();
        }
    }
}
