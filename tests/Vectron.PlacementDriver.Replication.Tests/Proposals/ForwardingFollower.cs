using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A follower without Raft. The test answers its proposals in place of the leader.</summary>
/// <param name="leader">Answers what the follower forwards; null when it knows no leader.</param>
internal sealed class ForwardingFollower(Func<ProposeRequest, Task<ProposeResponse>>? leader = null) : IConsensus, IPeerCalls
{
    public bool IsLeader => false;

    public long LeadershipTerm => 0;

    public long Term => 1;

    public IPeerCalls? LeaderCalls => leader is null ? null : this;

    public CancellationToken Lifetime => CancellationToken.None;

    /// <summary>Creates a batcher that sends through this node, without starting it.</summary>
    public ProposalBatcher CreateBatcher(ProposalQueue queue, LeaderMonitor leaders, TimeProvider time)
    {
        var commit = new LeaderCommit(this, new ClusterClock(time, () => 0), () => 1);
        var route = new ProposalRoute(this, commit, new ProposalForwarder(this, leaders, () => 1), () => "no leader");
        return new ProposalBatcher(queue, route, leaders, time, NullLogger.Instance);
    }

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => leader!(request);

    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
