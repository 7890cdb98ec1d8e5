using System.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Platform.Connections;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Applies the log to the replicated state and saves the member lists found in the log. Whenever the
/// <see cref="SnapshotSchedule"/> says so, this class captures the state and writes a snapshot of it in the background.
/// </summary>
internal sealed class ReplicatedStateMachine : IAsyncDisposable
{
    private const int CopyBufferSize = 1 << 16;

    private readonly IReplicatedState state;
    private readonly SnapshotStore snapshots;
    private readonly MemberListStore members;
    private readonly SnapshotSchedule schedule;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private long appliedIndex;

    // Null until a command or a snapshot has been applied. A new cluster's first entry is no raise.
    private int? featureLevel;

    // The background task that writes the captured state. At most one such task runs at a time.
    private Task pendingSnapshot = Task.CompletedTask;

    // A leader's snapshot is installed in two steps: it replaces the state, and then its file becomes the current
    // snapshot. This is true between the steps, and stays true if the second fails. No entry may be applied meanwhile.
    private bool isSnapshotHalfInstalled;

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
        this.logger = logger;
        schedule = new SnapshotSchedule(snapshots, snapshotInterval, time);
        if (snapshots.Current is { } snapshot)
        {
            SnapshotFile.RestoreTo(state, snapshot.Path);
            StorageLog.SnapshotRestored(logger, snapshot.Path, snapshot.Index, snapshot.Term);
            appliedIndex = snapshot.Index;
            featureLevel = state.FeatureLevel;
            schedule.RestartCountingAt(snapshot.Index);
        }
    }

    /// <summary>Raised when writing a snapshot fails. It is not raised again until a snapshot has succeeded.</summary>
    public event Action? SnapshotFailed;

    /// <summary>The newest snapshot; null when there is none.</summary>
    public StoredSnapshot? Snapshot => snapshots.Current;

    /// <summary>The index of the last entry that was applied to the state.</summary>
    public long AppliedIndex => appliedIndex;

    /// <summary>
    /// Why the last snapshot could not be written; empty if it succeeded. A later entry triggers a retry.
    /// </summary>
    public string SnapshotProblem => schedule.LastSaveProblem;

    /// <summary>Completes when the snapshot that is being written, if any, is on disk or has failed.</summary>
    public Task PendingSnapshot => Volatile.Read(ref pendingSnapshot);

    /// <summary>
    /// Returns the index up to which the log may be deleted, normally that of the given snapshot. While a follower has
    /// not reached that index, the entries since the previous snapshot are kept for it.
    /// </summary>
    public long GetCompactionIndex(long snapshotIndex)
    {
        var isFollowerBehind = snapshots.Retention.IsAwaited(snapshotIndex);
        return isFollowerBehind ? Math.Min(snapshotIndex, snapshots.PreviousIndex) : snapshotIndex;
    }

    /// <summary>Deletes the snapshots below the given index. The log no longer needs them.</summary>
    public void DeleteSnapshotsBelow(long index) => snapshots.DeleteBelow(index);

    /// <summary>Requests a snapshot, regardless of the snapshot interval.</summary>
    public void RequestSnapshot() => schedule.Request();

    /// <inheritdoc cref="SnapshotStore.FindLostFile"/>
    public string? FindLostSnapshot() => snapshots.FindLostFile();

    /// <summary>Writes a snapshot of the current state, and waits for it. No entry may be applied meanwhile.</summary>
    /// <param name="term">The term of the last applied entry.</param>
    /// <exception cref="IOException">The snapshot cannot be written.</exception>
    public async Task SaveSnapshotAsync(long term)
    {
        await pendingSnapshot;
        if (isSnapshotHalfInstalled)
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
        else if (isSnapshotHalfInstalled)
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
            schedule.AddApplyTime(time.GetElapsedTime(startTimestamp));
            if (RecordFeatureLevel())
            {
                // A snapshot replaces the entries of earlier levels. No further entry may follow, so it cannot wait.
                await pendingSnapshot;
                RequestSnapshot();
            }
        }

        appliedIndex = index;
        schedule.AddLogBytes(entry.Length ?? 0);
        StartSnapshotIfDue(index, entry.Term);
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync() => await PendingSnapshot;

    // Returns whether the level was raised.
    private bool RecordFeatureLevel()
    {
        var wasRaised = state.FeatureLevel > featureLevel;
        featureLevel = state.FeatureLevel;
        return wasRaised;
    }

    private void StartSnapshotIfDue(long index, long term)
    {
        if (!pendingSnapshot.IsCompleted)
        {
            return;
        }

        if (!schedule.IsDue(index))
        {
            return;
        }

        // This throws if the previous task could not serialize the state, which is a bug.
        pendingSnapshot.GetAwaiter().GetResult();

        schedule.RecordCapture(index);
        var captured = state.Capture();
        var saveTask = DedicatedThread.Run(() => SaveAndRecordResult(captured, index, term));
        Volatile.Write(ref pendingSnapshot, saveTask);
    }

    private void SaveAndRecordResult(ICapturedState captured, long index, long term)
    {
        try
        {
            var startTimestamp = time.GetTimestamp();
            snapshots.Save(captured, index, term);
            var duration = time.GetElapsedTime(startTimestamp);
            ReplicationMetrics.SnapshotTime.Record(duration.TotalSeconds);
            ReplicationMetrics.SnapshotsSaved.Add(1);
            schedule.RecordSuccess(duration);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ReplicationMetrics.SnapshotsFailed.Add(1);
            StorageLog.SnapshotFailed(logger, e, index);
            var isFirstFailure = !schedule.HasLastSaveFailed;
            schedule.RecordFailure(
                $"the snapshot of index {index} cannot be written, so the log keeps growing: {e.Message}");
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
            isSnapshotHalfInstalled = true;
            snapshots.Publish(unfinishedPath, index, term);
            isSnapshotHalfInstalled = false;
        }
        catch
        {
            // The leader keeps retrying, so unfinished files would pile up.
            File.Delete(unfinishedPath);
            throw;
        }

        featureLevel = state.FeatureLevel;
        schedule.RestartCountingAt(index);
        StorageLog.SnapshotInstalled(logger, index, term);
    }
}
