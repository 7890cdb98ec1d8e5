using System.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Applies the log to the replicated state and saves the member lists found in the log. After a certain number of
/// entries or bytes, this class captures the state and writes a snapshot of it in the background.
/// </summary>
/// <remarks>
/// Frequent snapshots keep the log short and restarts quick, but each one rewrites the whole state.
/// <see cref="IsSnapshotDue"/> weighs the two: the data directory stays below four times the snapshot size plus 64 MiB,
/// and snapshots cost at most four times as much to write as the log. While a follower catches up, the leader also
/// keeps the log between its last two snapshots.
/// </remarks>
internal sealed class ReplicatedStateMachine : IAsyncDisposable
{
    private const long LogSizeThresholdBytes = 16 << 20;
    private const long LargeSnapshotBytes = LogSizeThresholdBytes;
    private const int SnapshotGrowthDivisor = 4;
    private const int RefreshIntervalInSaveDurations = 10;
    private const int CopyBufferSize = 1 << 16;

    private static readonly TimeSpan LongReplayTime = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan NoticeableReplayTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinRefreshInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SnapshotRetryDelay = TimeSpan.FromSeconds(5);

    private readonly IReplicatedState state;
    private readonly SnapshotStore snapshots;
    private readonly MemberListStore members;
    private readonly long snapshotInterval;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private long appliedIndex;
    private bool isSnapshotRequested;

    // When the state was last captured for a snapshot, and how much was applied since. ApplyAsync updates these fields.
    private long captureIndex;
    private long captureTimestamp;
    private long bytesSinceCapture;
    private TimeSpan applyTimeSinceCapture;

    // The background task that writes the captured state. At most one such task runs at a time.
    private Task pendingSnapshot = Task.CompletedTask;

    // The background task stores its result in these fields. ApplyAsync reads them only after the task has finished.
    private TimeSpan lastSaveDuration;
    private volatile string snapshotProblem = string.Empty;
    private long failureTimestamp;

    // True while the state holds a leader's snapshot whose file is not published. It stays true if publishing fails.
    private bool isStateAheadOfLog;

    /// <summary>Restores the state from the newest snapshot.</summary>
    /// <exception cref="DataDirectoryException">The snapshot is damaged.</exception>
    public ReplicatedStateMachine(
        IReplicatedState state, SnapshotStore snapshots, MemberListStore members, long snapshotInterval, TimeProvider time,
        ILogger logger)
    {
        this.time = time;
        this.state = state;
        this.snapshots = snapshots;
        this.members = members;
        this.snapshotInterval = snapshotInterval;
        this.logger = logger;
        captureTimestamp = time.GetTimestamp();
        if (snapshots.Current is { } snapshot)
        {
            SnapshotFile.RestoreTo(state, snapshot.Path);
            StorageLog.SnapshotRestored(logger, snapshot.Path, snapshot.Index, snapshot.Term);
            appliedIndex = snapshot.Index;
            captureIndex = snapshot.Index;
        }
    }

    /// <summary>Raised when writing a snapshot fails. It is not raised again until a snapshot has succeeded.</summary>
    public event Action? SnapshotFailed;

    /// <summary>The newest snapshot; null when there is none.</summary>
    public StoredSnapshot? Snapshot => snapshots.Current;

    /// <summary>The index of the last entry that was applied to the state.</summary>
    public long AppliedIndex => appliedIndex;

    /// <summary>The feature level of the state.</summary>
    public int FeatureLevel => state.FeatureLevel;

    /// <summary>
    /// Why the last snapshot could not be written; empty if it succeeded. A later entry triggers a retry.
    /// </summary>
    public string SnapshotProblem => snapshotProblem;

    /// <summary>Completes when the snapshot that is being written, if any, is on disk or has failed.</summary>
    public Task PendingSnapshot => Volatile.Read(ref pendingSnapshot);

    private bool HasLastSnapshotFailed => snapshotProblem.Length > 0;

    /// <summary>
    /// Returns the index up to which a snapshot may replace the log. Until the followers have reached the snapshot, the
    /// log is kept from the previous snapshot on.
    /// </summary>
    public long GetCompactionIndex(long snapshotIndex)
    {
        var isFollowerBehind = snapshots.Retention.IsAwaited(snapshotIndex);
        return isFollowerBehind ? Math.Min(snapshotIndex, snapshots.PreviousIndex) : snapshotIndex;
    }

    /// <summary>Deletes the snapshots below the given index. The log no longer needs them.</summary>
    public void DeleteSnapshotsBelow(long index) => snapshots.DeleteBelow(index);

    /// <summary>Requests a snapshot after the next entry, regardless of the snapshot interval.</summary>
    public void RequestSnapshot() => isSnapshotRequested = true;

    /// <inheritdoc cref="SnapshotStore.FindLostFile"/>
    public string? FindLostSnapshot() => snapshots.FindLostFile();

    /// <summary>Writes a snapshot of the current state, and waits for it. No entry may be applied meanwhile.</summary>
    /// <param name="term">The term of the last applied entry.</param>
    /// <exception cref="IOException">The snapshot cannot be written.</exception>
    public async Task SaveSnapshotAsync(long term)
    {
        await pendingSnapshot;
        if (isStateAheadOfLog)
        {
            throw new IOException("the leader's snapshot has not been installed completely");
        }

        snapshots.Save(state.Capture(), appliedIndex, term);
    }

    /// <summary>Applies a committed entry, or installs a leader's snapshot.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="index">The index of the entry. An entry that the state already contains is skipped.</param>
    /// <param name="payload">The entry's payload; empty for a snapshot.</param>
    /// <param name="context">See <see cref="AppliedEntry.Context"/>.</param>
    /// <param name="cancellationToken">Cancels the installation of a snapshot.</param>
    public async ValueTask ApplyAsync<TEntry>(
        TEntry entry, long index, ReadOnlySequence<byte> payload, object? context, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        if (index <= appliedIndex)
        {
            return;
        }

        if (entry.IsSnapshot)
        {
            await InstallSnapshotAsync(entry, index, entry.Term, cancellationToken);
        }
        else if (isStateAheadOfLog)
        {
            throw new IOException("the state was restored from the leader's snapshot, but that snapshot could not be saved to disk");
        }
        else if (entry.IsConfiguration && !payload.IsEmpty)
        {
            _ = await members.SaveConfigurationAsync(entry, index, cancellationToken);
        }
        else if (!payload.IsEmpty)
        {
            var startTimestamp = time.GetTimestamp();
            state.Apply(new AppliedEntry(index, entry.Term, payload, context));
            applyTimeSinceCapture += time.GetElapsedTime(startTimestamp);
        }

        appliedIndex = index;
        bytesSinceCapture += entry.Length ?? 0;
        StartSnapshotIfDue(index, entry.Term);
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync() => await PendingSnapshot;

    private void StartSnapshotIfDue(long index, long term)
    {
        if (!pendingSnapshot.IsCompleted)
        {
            return;
        }

        if (!IsSnapshotDue(index) || IsPostponedForFollower())
        {
            return;
        }

        pendingSnapshot.GetAwaiter().GetResult(); // Throws if the state could not be serialized, which is a bug.
        isSnapshotRequested = false;
        captureTimestamp = time.GetTimestamp();
        RestartCountingAt(index);
        var captured = state.Capture();
        var saveTask = Task.Run(() => SaveAndRecordResult(captured, index, term));
        Volatile.Write(ref pendingSnapshot, saveTask);
    }

    private bool IsSnapshotDue(long index)
    {
        if (HasLastSnapshotFailed)
        {
            return time.GetElapsedTime(Volatile.Read(ref failureTimestamp)) >= SnapshotRetryDelay;
        }

        if (isSnapshotRequested || WouldReplayTakeTooLong() || ShouldRefreshLargeSnapshot())
        {
            return true;
        }

        // Counting entries is not enough, because under load one entry holds thousands of commands.
        if (HasLogOutgrownSnapshot())
        {
            return true;
        }

        var entriesSinceCapture = index - captureIndex;
        if (entriesSinceCapture < snapshotInterval)
        {
            return false;
        }

        // A large snapshot is rewritten only after the log has grown by a quarter of the snapshot's size.
        if (IsSnapshotLarge())
        {
            return bytesSinceCapture >= snapshots.CurrentSizeBytes / SnapshotGrowthDivisor;
        }

        return true;
    }

    // A restart applies the entries since the last snapshot again. Just a few entries may place a million shards.
    private bool WouldReplayTakeTooLong()
    {
        var replayTime = applyTimeSinceCapture;
        var isSavingCheaper = lastSaveDuration <= replayTime;
        return replayTime >= LongReplayTime && isSavingCheaper;
    }

    // An idle cluster takes long to write enough log to replace a large snapshot. So that it still restarts quickly,
    // the snapshot is also replaced after some time.
    private bool ShouldRefreshLargeSnapshot()
    {
        if (applyTimeSinceCapture < NoticeableReplayTime)
        {
            return false;
        }

        // A slow save lengthens the interval: after a save of 5 s, it is 50 s.
        var age = time.GetElapsedTime(captureTimestamp);
        var hasIntervalPassed = age >= MinRefreshInterval && age >= RefreshIntervalInSaveDurations * lastSaveDuration;
        return hasIntervalPassed && IsSnapshotLarge();
    }

    private bool HasLogOutgrownSnapshot() => bytesSinceCapture >= LogSizeThresholdBytes + snapshots.CurrentSizeBytes;

    private bool IsSnapshotLarge() => snapshots.CurrentSizeBytes >= LargeSnapshotBytes;

    private bool IsPostponedForFollower()
    {
        var isUrgent = HasLastSnapshotFailed || HasLogOutgrownSnapshot();
        if (isUrgent)
        {
            return false;
        }

        // Wait while a follower is still receiving the current snapshot or the log before it. A new snapshot would
        // force the follower to start over, possibly forever if its link is slow.
        var snapshotIndex = snapshots.Current?.Index ?? 0;
        return snapshots.Retention.IsAwaited(snapshotIndex);
    }

    private void RestartCountingAt(long snapshotIndex)
    {
        captureIndex = snapshotIndex;
        bytesSinceCapture = 0;
        applyTimeSinceCapture = TimeSpan.Zero;
    }

    private void SaveAndRecordResult(ICapturedState captured, long index, long term)
    {
        try
        {
            var startTimestamp = time.GetTimestamp();
            snapshots.Save(captured, index, term);
            lastSaveDuration = time.GetElapsedTime(startTimestamp);
            ReplicationMetrics.SnapshotTime.Record(lastSaveDuration.TotalSeconds);
            ReplicationMetrics.SnapshotsSaved.Add(1);
            snapshotProblem = string.Empty;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplicationMetrics.SnapshotsFailed.Add(1);
            StorageLog.SnapshotFailed(logger, e, index);
            var isFirstFailure = !HasLastSnapshotFailed;
            Volatile.Write(ref failureTimestamp, time.GetTimestamp());
            snapshotProblem = $"the snapshot of index {index} cannot be written, so the log keeps growing: {e.Message}";
            if (isFirstFailure)
            {
                SnapshotFailed?.Invoke();
            }
        }
    }

    private async ValueTask InstallSnapshotAsync(IDataTransferObject snapshot, long index, long term, CancellationToken cancellationToken)
    {
        await pendingSnapshot.WaitAsync(cancellationToken);
        var unfinishedPath = snapshots.CreateUnfinishedPath();
        try
        {
            await using (var file = DurableFile.Create(unfinishedPath))
            {
                var writer = IAsyncBinaryWriter.Create(file, new byte[CopyBufferSize]);
                await snapshot.WriteToAsync(writer, cancellationToken);
                await file.FlushAsync(cancellationToken);
            }

            SnapshotFile.RestoreTo(state, unfinishedPath);

            // The state is now ahead of the log. No entry may be applied until the snapshot is published.
            isStateAheadOfLog = true;
            snapshots.Publish(unfinishedPath, index, term);
            isStateAheadOfLog = false;
        }
        catch
        {
            // The leader keeps retrying, so unfinished files would pile up.
            File.Delete(unfinishedPath);
            throw;
        }

        RestartCountingAt(index);
        StorageLog.SnapshotInstalled(logger, index, term);
    }
}
