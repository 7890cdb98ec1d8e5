using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.Testing;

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
        using var first = queue.Enqueue(
            new StateMachine.Commands.Proposal(Guid.NewGuid(), command), CancellationToken.None);
        using var second = queue.Enqueue(
            new StateMachine.Commands.Proposal(Guid.NewGuid(), command), CancellationToken.None);

        batcher.Start();

        foreach (var pending in (PendingProposal[])[first, second])
        {
            var act = () => pending.Completion.WaitAsync(Nodes.TestWait.Timeout);
            (await act.Should().ThrowAsync<ReplicationException>()).Which.Kind.Should().Be(ReplicationFailure.OutcomeUnknown);
        }
    }

    [Theory]
    [InlineData(ApplyCost.MaxPerEntry, 0, 11)]
    [InlineData(ApplyCost.MaxPerEntry, 1, 4)]
    [InlineData(1, 0, 4)]
    public async Task ADistantLeader_GetsExtraBatches_IfTheyAreFullAndThisNodeKeepsUp(
        long costPerProposal, long unappliedEntries, int expectedBatches)
    {
        var batchSizes = new ConcurrentQueue<int>();
        var answer = new TaskCompletionSource<ProposeResponse>();
        var node = new ForwardingFollower(RecordAndHang) { UnappliedEntries = unappliedEntries };
        var time = new FakeTimeProvider();
        using var leaderMonitor = new LeaderMonitor();
        var queue = new ProposalQueue(100, time, _ => costPerProposal);
        await using var batcher = node.CreateBatcher(queue, leaderMonitor, time);
        batcher.Start();
        for (var i = 0; i < 12; i++)
        {
            var command = new StateMachine.Collections.DeleteCollection($"docs-{i}");
            _ = queue.Enqueue(new StateMachine.Commands.Proposal(Guid.NewGuid(), command), CancellationToken.None);
            await Eventually.TrueAsync(() => batchSizes.Count == Math.Min(i + 1, 4));
        }

        var ticks = 0;
        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            return ++ticks >= 10 && batchSizes.Count >= expectedBatches;
        });

        int[] sent = [.. batchSizes];
        answer.SetCanceled();
        sent.Should().HaveCount(expectedBatches).And.OnlyContain(size => size == 1);

        Task<ProposeResponse> RecordAndHang(ProposeRequest request)
        {
            batchSizes.Enqueue(CommandBatchCodec.ReadProposals(new(request.Proposals.Memory)).Length);
            return answer.Task;
        }
    }
}
