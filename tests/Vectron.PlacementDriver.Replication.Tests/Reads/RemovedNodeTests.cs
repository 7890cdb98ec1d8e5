using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>A removed node refuses calls at once, so that the caller can try another node.</summary>
public sealed class RemovedNodeTests
{
    [Fact]
    public async Task Calls_ToARemovedNode_AreRefusedWithoutWaitingForALeader()
    {
        using var folder = new TestFolder();
        var nodes = HostNode.CreateThree(folder.Path, TestCluster.SteadyExceptThird);
        nodes[0].Faults.DropPreVotes();
        nodes[1].Faults.DropPreVotes();
        try
        {
            await Task.WhenAll(nodes.Select(node => node.StartAsync()));

            // A member can be removed only while enough of the others are serving.
            await TestWait.UntilAsync(() => nodes.All(node => node.Host.Status.WaitingFor.Length == 0)
                && nodes.Count(node => node.Host.Status.Role == RaftRole.Leader) == 1);
            var leader = nodes.Single(node => node.Host.Status.Role == RaftRole.Leader);
            var removed = nodes[2];
            using var timeout = new CancellationTokenSource(TestWait.Timeout);

            // The leader refuses if the other follower takes more than a second to report that it serves.
            var change = await Eventually.ResultAsync(
                () => leader.Host.Members.RemoveAsync(removed.NodeId, dryRun: false, timeout.Token),
                result => result.Outcome != MemberChangeOutcome.Refused);
            change.Outcome.Should().Be(MemberChangeOutcome.Done, change.Message);
            await TestWait.UntilAsync(() => removed.Host.Status.WaitingFor.Contains("removed", StringComparison.Ordinal));

            Action read = () => _ = removed.Host.ReadAsync(DateTime.MaxValue, timeout.Token).AsTask();
            read.Should().Throw<ReplicationException>("the read must fail synchronously, without waiting for a leader").WithMessage("*was removed*");
            var write = () => removed.Host.ProposeAsync(new RemoveWorker(1), key: null, DateTime.MaxValue, timeout.Token);
            await write.Should().ThrowAsync<ReplicationException>().WithMessage("*was removed*");
        }
        finally
        {
            foreach (var node in nodes)
            {
                await node.DisposeAsync();
            }
        }
    }
}
