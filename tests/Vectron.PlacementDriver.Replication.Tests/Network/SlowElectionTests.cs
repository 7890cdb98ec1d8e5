namespace Vectron.PlacementDriver.Replication.Tests.Network;

/// <summary>Tests elections with the default timings on disks and networks that are slow but still usable.</summary>
public sealed class SlowElectionTests
{
    [Theory]
    [InlineData(250, 0, 0, false)]
    [InlineData(250, 0, 0, true)]
    [InlineData(0, 100, 0, false)]
    [InlineData(0, 100, 0, true)]
    [InlineData(0, 0, 1_200, false)]
    [InlineData(0, 0, 1_200, true)]
    [Trait("Category", "Long")]
    public async Task Cluster_OnSlowDisksOrASlowNetwork_StartsAndReplacesItsLeader(
        int writeDelayMs, int latencyMs, int connectDelayMs, bool closesConnections)
    {
        await using var cluster = new MemoryCluster(3);
        (cluster.Network.Latency, cluster.Network.ConnectDelay) = (TimeSpan.FromMilliseconds(latencyMs), TimeSpan.FromMilliseconds(connectDelayMs));
        foreach (var node in cluster.Nodes)
        {
            cluster.SetWriteDelay(node, TimeSpan.FromMilliseconds(writeDelayMs));
        }

        await cluster.StartAsync();
        var leader = await cluster.CommitAsync(cluster.Nodes, "before");
        await (closesConnections ? cluster.KillAsync(leader) : leader.StopAsync());

        var newLeader = await cluster.CommitAsync([.. cluster.Nodes.Where(node => node != leader)], "after");

        newLeader.State.Values.Keys.Should().Contain(["before", "after"]);
    }
}
