using System.Buffers;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Serialization;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>A fake <see cref="IConsensus"/> for a node that is always the leader, and applies each entry at once.</summary>
internal sealed class FakeLeader(PlacementStateMachine machine) : IConsensus
{
    /// <summary>The read index that each leadership check waits for.</summary>
    public Task<long?> Proof { get; init; } = Task.FromResult<long?>(0);

    /// <summary>Completes when the first leadership check begins.</summary>
    public TaskCompletionSource ProofRequested { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsLeader => true;

    public bool HasOneMember { get; init; }

    public long LeadershipTerm => 1;

    public long Term => 1;

    public IPeerCalls? LeaderClient => null;

    public CancellationToken Lifetime => CancellationToken.None;

    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken)
    {
        _ = ProofRequested.TrySetResult();
        return new(Proof);
    }

    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken)
    {
        var (batch, index) = (CommandBatchCodec.Read(new ReadOnlySequence<byte>(payload)), machine.Current.AppliedIndex + 1);
        ((PendingBatch)context!).RecordIfMatching(term, index, batch, machine.Apply(batch, index));
        return Task.FromResult(ReplicationOutcome.IndexApplied);
    }
}
