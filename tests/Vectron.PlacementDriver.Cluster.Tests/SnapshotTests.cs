using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>After several snapshots, restarted nodes and lagging followers end up with the same state.</summary>
[Trait("Category", "Long")]
public sealed class SnapshotTests
{
    private const int EntryCount = 10_000;
    private const int MaxFileCount = 64;

    [Fact]
    public async Task Restart_AfterTenThousandEntries_AllNodesHaveTheSameState()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-snapshot-interval", "2000");
        await cluster.EnrollWorkerAsync();
        var laggingNode = cluster.Nodes.First(node => node.NodeId != 1);
        await laggingNode.KillAsync();

        await ProcessCluster.WriteUntilIndexAsync(cluster.Nodes[0], EntryCount);
        laggingNode.Start();
        await laggingNode.WaitUntilReadyAsync();
        var hashes = await cluster.GetStateHashesAsync();
        hashes.Distinct().Should().ContainSingle("a lagging follower catches up from a snapshot");

        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
        }

        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();

        (await cluster.Nodes[2].Client.ListWorkersAsync(new Protocol.V1.ListWorkersRequest()))
            .Workers.Should().ContainSingle();
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        foreach (var node in cluster.Nodes)
        {
            // Without compaction, the number of files would grow with the log.
            Directory.GetFiles(cluster.GetDataDirectory(node), "*", SearchOption.AllDirectories)
                .Should().HaveCountLessThan(MaxFileCount);
        }
    }
}
