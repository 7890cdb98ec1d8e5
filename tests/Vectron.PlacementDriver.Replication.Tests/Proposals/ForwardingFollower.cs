using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>A fake follower that forwards its proposals to the test, which acts as the leader.</summary>
/// <param name="leaderHandler">Handles the forwarded proposals; null if the follower knows no leader.</param>
internal sealed class ForwardingFollower(Func<ProposeRequest, Task<ProposeResponse>>? leaderHandler = null) : IConsensus, IPeerCalls
{
    public long UnappliedEntries { get; set; }

    public bool IsLeader => false;

    public bool HasOneMember => false;

    public long LeadershipTerm => 0;

    public long Term => 1;

    public IPeerCalls? LeaderClient => leaderHandler is null ? null : this;

    public CancellationToken Lifetime => CancellationToken.None;

    /// <summary>Creates a batcher that sends through this node, without starting it.</summary>
    public ProposalBatcher CreateBatcher(ProposalQueue queue, LeaderMonitor leaderMonitor, TimeProvider time)
    {
        var committer = new BatchCommitter(this, new ClusterClock(time, () => 0), () => PlacementSnapshot.Empty, new HeartbeatBuffer());
        var forwarder = new ProposalForwarder(this, leaderMonitor, () => 1, () => 0);
        var router = new ProposalRouter(this, committer, forwarder, () => "no leader");
        return new ProposalBatcher(queue, router, leaderMonitor, () => UnappliedEntries, time, NullLogger.Instance);
    }

    public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => leaderHandler!(request);

    public ValueTask WaitForApplyAsync(long index, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<long?> ProveLeadershipAsync(TermWitness witness, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
