namespace Vectron.PlacementDriver.Replication.Tests.Nodes;

/// <summary>A node that its peers cannot reach says so while it waits for them.</summary>
public sealed class ListenerProblemTests
{
    private const string Problem = "-raft-addr resolves to loopback";

    [Fact]
    public async Task FirstStart_WhileItWaits_NamesTheProblem()
    {
        await using var cluster = new TestCluster(3);
        await using var node = new HostNode(cluster.Nodes[0].Options with { ListenerProblem = Problem });

        await node.StartAsync();

        await TestWait.UntilAsync(() => node.Log.HasLineContaining("waiting for node 2", Problem));
        node.Host.Status.WaitingFor.Should().EndWith(Problem);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Member_WithoutALeader_NamesTheProblem()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await Task.WhenAll(cluster.Nodes.Select(member => member.StopAsync()));
        await using var node = new HostNode(cluster.Nodes[0].Options with { ListenerProblem = Problem });

        await node.StartAsync();

        node.Host.Status.WaitingFor.Should().StartWith("no leader is known").And.EndWith(Problem);
    }
}
