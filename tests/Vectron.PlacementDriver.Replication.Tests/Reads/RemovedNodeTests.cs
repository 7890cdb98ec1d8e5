using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>A removed node refuses calls at once, so that the caller can try another node.</summary>
public sealed class RemovedNodeTests
{
    [Fact]
    public async Task Calls_OfARemovedNode_AreRefusedWithoutWaitingForALeader()
    {
        using var folder = new TestFolder();
        var nodes = await HostNode.StartThreeAsync(folder.Path);
        try
        {
            // A member can be removed only while enough of the others are serving.
            await Until.True(() => nodes.All(node => node.Host.Status.WaitingFor.Length == 0)
                && nodes.Count(node => node.Host.Status.Role == RaftRole.Leader) == 1);
            var leader = nodes.Single(node => node.Host.Status.Role == RaftRole.Leader);
            var removed = nodes.First(node => node != leader);
            using var limit = new CancellationTokenSource(Until.Limit);

            var change = await leader.Host.Members.RemoveAsync(removed.NodeId, dryRun: false, limit.Token);
            change.Outcome.Should().Be(MemberChangeOutcome.Done, change.Message);
            await Until.True(() => removed.Host.Status.WaitingFor.Contains("removed", StringComparison.Ordinal));

            Action read = () => _ = removed.Host.ReadAsync(DateTime.MaxValue, limit.Token).AsTask();
            read.Should().Throw<ReplicationException>("a read that waited would not throw here").WithMessage("*was removed*");
            var write = () => removed.Host.ProposeAsync(new RemoveWorker(1), key: null, DateTime.MaxValue, limit.Token);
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
