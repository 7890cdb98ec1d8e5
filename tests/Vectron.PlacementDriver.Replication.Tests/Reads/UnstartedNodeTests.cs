using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>
/// A starting worker has only 5 s to try all nodes, so a node that has not joined its cluster must fail fast.
/// </summary>
public sealed class UnstartedNodeTests
{
    [Fact]
    public async Task Calls_WhileANewNodeWaitsForItsPeers_AreRefusedImmediately()
    {
        using var folder = new TestFolder();
        await using var node = HostNode.CreateThree(folder.Path)[0];
        await node.StartAsync();
        await TestWait.UntilAsync(() => node.Host.Status.WaitingFor.Contains("does not answer", StringComparison.Ordinal));

        var read = () => node.Host.ReadAsync(DateTime.MaxValue, CancellationToken.None);
        var write = () => node.Host.ProposeAsync(new RemoveWorker(1), null, DateTime.MaxValue, CancellationToken.None);

        read.Should().Throw<ReplicationException>("the read fails without waiting").WithMessage("waiting for node 2*does not answer*")
            .Which.Kind.Should().Be(ReplicationFailure.Unavailable);
        (await write.Should().ThrowAsync<ReplicationException>()).WithMessage("waiting for node 2*does not answer*");
    }
}
