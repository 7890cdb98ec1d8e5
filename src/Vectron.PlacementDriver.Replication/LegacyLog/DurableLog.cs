using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// The log format of the first release. Clusters below <see cref="FeatureLevels.SegmentLog"/> keep using it, so that a
/// node can be rolled back. It extends the write-ahead log of the DotNext library with these guarantees:
/// <list type="number">
/// <item>A follower's append returns only after the whole log is on disk, so acknowledged entries are durable.</item>
/// <item>Terms never decrease within the log, so an old leader's entry cannot follow a newer leader's entry.</item>
/// <item>No entry is applied until all entries have been verified against their hashes.</item>
/// <item>A separate checksummed file (<see cref="LogSeal"/>) records which entries were acknowledged.</item>
/// <item>Replaced entries do not reappear after a power failure.</item>
/// <item>Any number of callers may wait for a flush. In DotNext's log, a second waiter crashes the process.</item>
/// </list>
/// </summary>
/// <remarks>DurableLog.Appending.cs has the appends. DurableLog.Disk.cs has the flush and detects failures.</remarks>
internal sealed partial class DurableLog : WriteAheadLog, IAuditTrail<IRaftLogEntry>, INodeLog
{
    private readonly DotNextStateMachineAdapter stateMachine;
    private readonly Func<CancellationToken, Task>? beforeFlush;

    // Lets one append run at a time, and guards lastTerm.
    private readonly SemaphoreSlim appendLock = new(1);

    // Lets one caller at a time wait for the disk inside DotNext's log.
    private readonly SemaphoreSlim diskWaitLock = new(1);

    // Counts the running calls of TryCopyEntriesAsync, so that disposing can wait for them.
    private readonly EntryGate copyGate = new();
    private readonly FreeSpaceGuard freeSpace;
    private readonly LogSeal seal;
    private readonly TaskCompletionSource<Exception> failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string location;
    private readonly string sealPath;

    // Returns the path of the state machine's snapshot file if that file is lost; otherwise null.
    private readonly Func<string?> findLostSnapshot;

    // The term of the last entry. A leader may not append an entry of an older term.
    private long lastTerm;

    private DurableLog(
        Options options, DotNextStateMachineAdapter stateMachine, LogSeal seal, string sealPath, Func<string?> findLostSnapshot, DiskMonitor disk,
        Func<CancellationToken, Task>? beforeFlush)
        : base(options, stateMachine)
    {
        this.stateMachine = stateMachine;
        this.seal = seal;
        this.sealPath = sealPath;
        this.findLostSnapshot = findLostSnapshot;
        this.beforeFlush = beforeFlush;
        Disk = disk;
        location = options.Location;
        freeSpace = new FreeSpaceGuard(location);
    }

    /// <inheritdoc/>
    public Task<Exception> Failed => failed.Task;

    /// <inheritdoc/>
    public DiskMonitor Disk { get; }

    /// <inheritdoc/>
    public TracedEntries Traced { get; } = new();

    /// <summary>Opens the log of a data directory, or creates it.</summary>
    /// <param name="directory">The data directory.</param>
    /// <param name="machine">The state machine, already restored.</param>
    /// <param name="disk">Measures the flushes.</param>
    /// <param name="pageSize">The size of the log's pages.</param>
    /// <param name="logger">Where to log.</param>
    /// <param name="beforeFlush">Awaited before each flush of a follower's append; may be null.</param>
    /// <param name="isReadOnly">Opens the log for reading only, without applying entries.</param>
    /// <exception cref="DataDirectoryException">A file is damaged; the message names it.</exception>
    public static DurableLog Open(
        DataDirectory directory, ReplicatedStateMachine machine, DiskMonitor disk, int pageSize, ILogger logger,
        Func<CancellationToken, Task>? beforeFlush, bool isReadOnly = false)
    {
        LogFiles.Prepare(directory.LegacyLogPath, directory.HasMarker);
        var seal = LogSeal.Open(directory.SealPath);
        try
        {
            LogCheck.CheckAndRepair(directory.LegacyLogPath, seal.Current, logger);
            var options = CreateOptions(directory.LegacyLogPath, pageSize);
            var adapter = new DotNextStateMachineAdapter(machine, seal, isReadOnly);
            return new DurableLog(
                options, adapter, seal, directory.SealPath, machine.FindLostSnapshot, disk, beforeFlush);
        }
        catch
        {
            seal.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void OnVoted(long term, ClusterMemberId candidate) => seal.RecordVote(term, candidate);

    private static Options CreateOptions(string path, int pageSize) => new()
    {
        Location = path,
        ChunkSize = pageSize,

        // With private memory, DotNext writes only the new data, using O_SYNC. It also writes the log and its index in
        // parallel. Memory-mapped pages would be synced in full, one page at a time, which takes several times as long.
        MemoryManagement = MemoryManagementStrategy.PrivateMemory,
        HashAlgorithm = IntegrityHashAlgorithm.XxHash3,
    };

    /// <inheritdoc/>
    public void ThrowIfDiskFull()
    {
        try
        {
            freeSpace.ThrowIfDiskFull();
        }
        catch (IOException diskFullException)
        {
            _ = failed.TrySetResult(diskFullException);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> TryCopyEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        if (!copyGate.TryEnter())
        {
            throw new OperationCanceledException("the log is closed");
        }

        try
        {
            return await ReadAsync(new EntryCopier(request), firstIndex, lastIndex, cancellationToken);
        }
        finally
        {
            copyGate.Leave();
        }
    }

    /// <summary>Checks every entry against its hash, and then starts applying the committed entries.</summary>
    /// <exception cref="DataDirectoryException">An entry is damaged or missing.</exception>
    public override async Task InitializeAsync(CancellationToken cancellationToken)
    {
        // The base class first verifies the entries, synchronously. Its task then waits until they are applied, so
        // applying must start before that task is awaited.
        var initialization = base.InitializeAsync(cancellationToken);
        var areEntriesIntact = !initialization.IsFaulted;
        if (areEntriesIntact)
        {
            stateMachine.StartApplying();
        }

        try
        {
            await initialization;
            if (LastEntryIndex > 0)
            {
                lastTerm = await ReadAsync(LastTermReader.Instance, LastEntryIndex, LastEntryIndex, cancellationToken);
            }

            _ = MonitorFailuresAsync();
        }
        catch (Exception e) when (e is not (OperationCanceledException or DataDirectoryException))
        {
            // Damaged metadata makes DotNext throw various exceptions, not just a hash mismatch.
            throw LogFailure.CreateException(location, e, hasCheckFailed: true);
        }
    }

    // DotNext's log does not wait for readers before it releases its pages, so wait for them here.
    protected override async ValueTask DisposeAsyncCore()
    {
        using (seal)
        {
            await copyGate.CloseAsync();
            await base.DisposeAsyncCore();
        }
    }

    // DotNext's commit also waits for the disk, and a second waiter would crash the process.
    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken cancellationToken)
    {
        await diskWaitLock.WaitAsync(cancellationToken);
        try
        {
            return await base.CommitAsync(endIndex, cancellationToken);
        }
        finally
        {
            _ = diskWaitLock.Release();
        }
    }
}
