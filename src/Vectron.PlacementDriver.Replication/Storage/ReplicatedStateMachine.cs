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
/// <para>
/// Counting entries is not enough, because under load one entry holds thousands of commands. So a snapshot is also due
/// when the log has grown by the size of the last snapshot plus <see cref="LogSizeThresholdBytes"/>, even if that took
/// only a few entries. A snapshot of at least <see cref="LogSizeThresholdBytes"/> counts as large. A large snapshot is
/// not rewritten until the log has grown by a quarter of the snapshot's size. As a result, the data directory stays
/// below four times the snapshot size plus 64 MiB, and writing snapshots costs at most four times as much as writing
/// the log. While a follower catches up, the leader also keeps the log between its last two snapshots.
/// </para>
/// <para>
/// A restart must replay the log, and that can be slow: just a few entries may place a million shards. So this class
/// adds up the time that it has spent applying entries since the last snapshot. A new snapshot is due when this total
/// exceeds both <see cref="ReplayTimeLimit"/> and the time it took to write the last snapshot.
/// </para>
/// <para>
/// If the last snapshot is both large and old, the total only has to reach <see cref="IdleReplayTimeLimit"/>, which is
/// shorter. This lets an idle cluster restart quickly. A snapshot counts as old after 30 seconds, or after ten times as
/// long as it took to write, whichever is later.
/// </para>
/// </remarks>
internal sealed class ReplicatedStateMachine : IAsyncDisposable
{
    private const long LogSizeThresholdBytes = 16 << 20;
    private const int SnapshotGrowthDivisor = 4;

    private static readonly TimeSpan ReplayTimeLimit = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan IdleReplayTimeLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MinIdleSnapshotAge = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan SnapshotRetryDelay = TimeSpan.FromSeconds(5);

    private readonly IReplicatedState state;
    private readonly SnapshotStore snapshots;
    private readonly MemberListStore members;
    private readonly long snapshotInterval;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private Task pendingSnapshot = Task.CompletedTask;
    private long appliedIndex;
    private long captureIndex;
    private long captureTimestamp;
    private long bytesSinceCapture;
    private TimeSpan applyTimeSinceCapture;
    private TimeSpan lastSaveDuration;
    private volatile string snapshotProblem = string.Empty;
    private long failureTimestamp;
    private bool isSnapshotRequested;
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
            (appliedIndex, captureIndex) = (snapshot.Index, snapshot.Index);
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

    /// <summary>
    /// Returns the index up to which a snapshot may replace the log. Until the followers have reached the snapshot, the
    /// log is kept from the previous snapshot on.
    /// </summary>
    public long GetCompactionIndex(long snapshotIndex) =>
        snapshots.Retention.IsAwaited(snapshotIndex) ? Math.Min(snapshotIndex, snapshots.PreviousIndex) : snapshotIndex;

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
        if (!pendingSnapshot.IsCompleted || !IsSnapshotDue(index) || IsSnapshotPostponed())
        {
            return;
        }

        pendingSnapshot.GetAwaiter().GetResult(); // Throws if the state could not be serialized, which is a bug.
        isSnapshotRequested = false;
        captureIndex = index;
        captureTimestamp = time.GetTimestamp();
        bytesSinceCapture = 0;
        applyTimeSinceCapture = TimeSpan.Zero;
        var captured = state.Capture();
        Volatile.Write(ref pendingSnapshot, Task.Run(() => SaveSnapshot(captured, index, term)));
    }

    private bool IsSnapshotDue(long index)
    {
        var hasLastSnapshotFailed = snapshotProblem.Length > 0;
        if (hasLastSnapshotFailed)
        {
            return time.GetElapsedTime(Volatile.Read(ref failureTimestamp)) >= SnapshotRetryDelay;
        }

        if (isSnapshotRequested || WouldReplayTakeTooLong())
        {
            return true;
        }

        // This is only a shortcut: the two checks below would give the same answer.
        if (bytesSinceCapture < LogSizeThresholdBytes && index - captureIndex < snapshotInterval)
        {
            return false;
        }

        var snapshotBytes = snapshots.CurrentSizeBytes;
        if (bytesSinceCapture >= LogSizeThresholdBytes + snapshotBytes)
        {
            return true;
        }

        if (index - captureIndex < snapshotInterval)
        {
            return false;
        }

        var isSnapshotSmall = snapshotBytes < LogSizeThresholdBytes;
        return isSnapshotSmall || bytesSinceCapture >= snapshotBytes / SnapshotGrowthDivisor;
    }

    // Postpones the next snapshot while a follower is still receiving the current snapshot or the log before it. A new
    // snapshot would force the follower to start over, possibly forever if its link is slow. A snapshot is not
    // postponed if the last attempt failed or the log has grown too large.
    private bool IsSnapshotPostponed() => snapshotProblem.Length == 0
        && bytesSinceCapture < LogSizeThresholdBytes + snapshots.CurrentSizeBytes
        && snapshots.Retention.IsAwaited(snapshots.Current?.Index ?? 0);

    private bool WouldReplayTakeTooLong()
    {
        if (applyTimeSinceCapture < IdleReplayTimeLimit)
        {
            return false;
        }

        var sinceCapture = time.GetElapsedTime(captureTimestamp);
        if (applyTimeSinceCapture >= ReplayTimeLimit && applyTimeSinceCapture >= lastSaveDuration)
        {
            return true;
        }

        var isSnapshotOld = sinceCapture >= MinIdleSnapshotAge && sinceCapture >= 10 * lastSaveDuration;
        return isSnapshotOld && snapshots.CurrentSizeBytes >= LogSizeThresholdBytes;
    }

    private void SaveSnapshot(ICapturedState captured, long index, long term)
    {
        try
        {
            var startTimestamp = time.GetTimestamp();
            snapshots.Save(captured, index, term);
            lastSaveDuration = time.GetElapsedTime(startTimestamp); // Other threads read this only after the save has finished.
            ReplicationMetrics.SnapshotTime.Record(lastSaveDuration.TotalSeconds);
            ReplicationMetrics.SnapshotsSaved.Add(1);
            snapshotProblem = string.Empty;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplicationMetrics.SnapshotsFailed.Add(1);
            StorageLog.SnapshotFailed(logger, e, index);
            var isFirstFailure = snapshotProblem.Length == 0;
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
                await snapshot.WriteToAsync(IAsyncBinaryWriter.Create(file, new byte[1 << 16]), cancellationToken);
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

        captureIndex = index;
        bytesSinceCapture = 0;
        applyTimeSinceCapture = TimeSpan.Zero;
        StorageLog.SnapshotInstalled(logger, index, term);
    }
}
