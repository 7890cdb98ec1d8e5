using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Tests.Proposals;

/// <summary>Every caller in a batch gets an outcome, even if sending fails.</summary>
public sealed class ProposalBatcherTests
{
    [Fact]
    public async Task Send_ThatFailsUnexpectedly_FailsEveryProposalWithOutcomeUnknown()
    {
        // The follower's connection to the leader has already been disposed.
        var node = new ForwardingFollower(_ => throw new ObjectDisposedException("the channel"));
        using var leaderMonitor = new LeaderMonitor();
        var queue = new ProposalQueue(10, TimeProvider.System);
        await using var batcher = node.CreateBatcher(queue, leaderMonitor, TimeProvider.System);
        var command = new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []);
        using var first = queue.Enqueue(new Domain.Proposal(Guid.NewGuid(), command), CancellationToken.None);
        using var second = queue.Enqueue(new Domain.Proposal(Guid.NewGuid(), command), CancellationToken.None);

        batcher.Start();

        foreach (var pending in (PendingProposal[])[first, second])
        {
            var act = () => pending.Completion.WaitAsync(Nodes.TestWait.Timeout);
            (await act.Should().ThrowAsync<ReplicationException>()).Which.Kind.Should().Be(ReplicationFailure.OutcomeUnknown);
        }
    }
}
