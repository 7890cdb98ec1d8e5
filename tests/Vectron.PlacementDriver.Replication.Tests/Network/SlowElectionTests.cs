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

    [Fact]
    public async Task SlowWrites_AreReportedInTheLogAndToOperators()
    {
        await using var cluster = new MemoryCluster(1);
        await cluster.StartAsync();
        var node = cluster.Nodes[0];
        cluster.SetWriteDelay(node, TimeSpan.FromMilliseconds(210));

        // Three writes are enough, unless a busy machine interrupts some of them.
        for (var i = 0; i < 50 && node.Raft.Disk.SlowWritesMessage.Length == 0; i++)
        {
            _ = await node.PutAsync($"key{i}", "1");
        }

        node.Log.Lines.Should().ContainSingle(line => line.StartsWith("Warning 2111 A write to the log took", StringComparison.Ordinal));
        node.Raft.Disk.SlowWritesMessage.Should().Contain("should take less than 200 ms");
    }
}
