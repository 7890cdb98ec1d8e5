namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>After several snapshots, restarted nodes and late followers end up with the same state.</summary>
[Trait("Category", "Long")]
public sealed class SnapshotTests
{
    private const int Entries = 10_000;
    private const int MaxFiles = 64;

    [Fact]
    public async Task Restart_AfterTenThousandEntries_StateIsTheSameEverywhere()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-snapshot-interval", "2000");
        await cluster.EnrollWorkerAsync();
        var lagging = cluster.Nodes.First(node => node.NodeId != 1);
        await lagging.KillAsync();

        await ProcessCluster.WriteUntilAsync(cluster.Nodes[0], Entries);
        lagging.Start();
        await lagging.WaitUntilReadyAsync();
        var hashes = await cluster.StateHashesAsync();
        hashes.Distinct().Should().ContainSingle("a late follower catches up from a snapshot");

        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
        }

        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();

        (await cluster.Nodes[2].Client.ListWorkersAsync(new Protocol.V1.ListWorkersRequest()))
            .Workers.Should().ContainSingle();
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();
        foreach (var node in cluster.Nodes)
        {
            // Without compaction, the number of files would grow with the log.
            Directory.GetFiles(cluster.DataDirectoryOf(node), "*", SearchOption.AllDirectories)
                .Should().HaveCountLessThan(MaxFiles);
        }
    }
}
