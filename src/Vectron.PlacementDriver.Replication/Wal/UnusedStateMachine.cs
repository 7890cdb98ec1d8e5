using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// A no-op state machine. DotNext's base log class requires one, even though no entry is ever stored in the base class.
/// </summary>
internal sealed class UnusedStateMachine : IStateMachine
{
    /// <inheritdoc/>
    public ISnapshot? Snapshot => null;

    /// <inheritdoc/>
    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public ValueTask<long> ApplyAsync(DotNext.Net.Cluster.Consensus.Raft.StateMachine.LogEntry entry, CancellationToken cancellationToken) => new(entry.Index);
}
