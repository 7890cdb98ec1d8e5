using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.LegacyLog;

/// <summary>
/// Passes committed entries from DotNext's log to the state machine. DotNext's log starts applying entries in its
/// constructor, so this class delays them until the whole log has been verified.
/// </summary>
/// <param name="machine">The state machine, already restored.</param>
/// <param name="seal">Records the commit index.</param>
/// <param name="isReading">Ignores all entries, because the log is open for reading only.</param>
internal sealed class LibraryStateMachine(ReplicatedStateMachine machine, LogSeal seal, bool isReading = false) : IStateMachine
{
    private readonly TaskCompletionSource opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool isBelowSegmentLevel = machine.FeatureLevel < FeatureLevels.SegmentLog;

    /// <inheritdoc />
    public ISnapshot? Snapshot => machine.Snapshot;

    /// <summary>Allows entries to be applied.</summary>
    public void Open() => opened.TrySetResult();

    /// <inheritdoc />
    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken cancellationToken)
    {
        machine.DeleteSnapshotsBelow(watermark);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public async ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken cancellationToken)
    {
        await opened.Task.WaitAsync(cancellationToken);
        if (isReading)
        {
            return entry.Index;
        }

        if (entry.Index > machine.AppliedIndex)
        {
            _ = entry.TryGetPayload(out var payload);
            await machine.ApplyAsync(entry, entry.Index, payload, entry.Context, cancellationToken);
            seal.Commit(entry.Index, entry.Term);
            RequestSnapshotAfterUpgrade();
        }

        return machine.AppliedIndex;
    }

    // At the next start, the snapshot's feature level shows that the log can be converted.
    private void RequestSnapshotAfterUpgrade()
    {
        if (isBelowSegmentLevel && machine.FeatureLevel >= FeatureLevels.SegmentLog)
        {
            isBelowSegmentLevel = false;
            machine.RequestSnapshot();
        }
    }
}
