using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Heartbeats;

/// <summary>A fake <see cref="IConsensus"/> for a node that is always the leader.</summary>
internal sealed class FakeLeader : IConsensus
{
    public bool IsLeader => true;

    public long LeadershipTerm => 1;

    public long Term => 1;

    public IPeerCalls? LeaderClient => null;

    public CancellationToken Lifetime => CancellationToken.None;

    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken) => new(0L);

    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken) => throw new NotSupportedException();
}
