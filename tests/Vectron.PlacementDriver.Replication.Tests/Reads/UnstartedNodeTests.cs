using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Tests.Reads;

/// <summary>
/// A node that has not yet joined its cluster must refuse calls at once. This matters because a worker has only 5 s
/// at startup to try all of the driver's nodes.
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
