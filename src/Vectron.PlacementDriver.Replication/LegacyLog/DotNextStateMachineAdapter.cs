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
/// <param name="isReadOnly">Whether the log is open for reading only. If so, all entries are ignored.</param>
internal sealed class DotNextStateMachineAdapter(ReplicatedStateMachine machine, LogSeal seal, bool isReadOnly = false) : IStateMachine
{
    private readonly TaskCompletionSource applyingStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool isAwaitingUpgrade = machine.FeatureLevel < FeatureLevels.SegmentLog;

    /// <inheritdoc />
    public ISnapshot? Snapshot => machine.Snapshot;

    /// <summary>Allows entries to be applied.</summary>
    public void StartApplying() => applyingStarted.TrySetResult();

    /// <inheritdoc />
    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken cancellationToken)
    {
        machine.DeleteSnapshotsBelow(watermark);
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc />
    public async ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken cancellationToken)
    {
        await applyingStarted.Task.WaitAsync(cancellationToken);
        if (isReadOnly)
        {
            return entry.Index;
        }

        if (entry.Index > machine.AppliedIndex)
        {
            _ = entry.TryGetPayload(out var payload);
            await machine.ApplyAsync(entry, entry.Index, payload, entry.Context, cancellationToken);
            seal.RecordCommit(entry.Index, entry.Term);
            RequestSnapshotAfterUpgrade();
        }

        return machine.AppliedIndex;
    }

    // Take a snapshot when the cluster reaches FeatureLevels.SegmentLog. At the next start, the node reads the feature
    // level from that snapshot and converts its log to the segment format.
    private void RequestSnapshotAfterUpgrade()
    {
        if (isAwaitingUpgrade && machine.FeatureLevel >= FeatureLevels.SegmentLog)
        {
            isAwaitingUpgrade = false;
            machine.RequestSnapshot();
        }
    }
}
