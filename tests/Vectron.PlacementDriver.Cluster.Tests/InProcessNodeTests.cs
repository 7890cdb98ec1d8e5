using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Other tests run nodes in their own process only without VECTRON_BIN. This one does so in CI too.</summary>
public sealed class InProcessNodeTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Node_InTheTestProcess_FollowsItsFlagsAndLogs()
    {
        await using var cluster = ProcessCluster.Create(1, "-shards-per-collection", "3");
        var node = cluster.Nodes[0];

        await node.StartInProcessAsync();
        await node.WaitUntilReadyAsync();
        await cluster.EnrollWorkerAsync();
        await node.Client.CreateCollectionAsync(new() { Name = "docs", Dimension = 4 });

        (await node.Client.GetCollectionStatusAsync(new() { Name = "docs" })).Shards.Should().HaveCount(3);
        await node.WaitForOutputAsync(node.Addresses.Grpc);
    }
}
