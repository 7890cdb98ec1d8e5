using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

public sealed class RecreationTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task CreateWithWait_WhileLookupsWaitForTheDeletedShard_DoesNotEnd()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(
            1, "-unhealthy-after", "1h", "-shards-per-collection", "1", "-first-routes-wait", "60s",
            "-first-shard-id", "1");
        var (node, address) = (cluster.Nodes[0].Client, cluster.Nodes[0].Addresses.Grpc);
        await cluster.EnrollWorkerAsync();
        await node.CreateCollectionAsync(new() { Name = "docs", Dimension = 4 });
        await LeadAsync(1);
        await node.DeleteCollectionAsync(new() { Name = "docs" });

        var creation = InProcessCli.RunAsync(
            $"collections create docs --dimension 4 --wait --wait-timeout 1s --timeout 1m -a {address}".Split(' '));
        await Eventually.ResultAsync(
            () => node.ListCollectionsAsync(new()).ResponseAsync, list => list.Collections.Count == 1);
        await Eventually.ResultAsync(() => LeadAsync(1, 2), _ => creation.IsCompleted);

        (await creation).ExitCode.Should().Be(8);

        // The worker reports no epochs, so it never acknowledges the deletion.
        Task<HeartbeatResponse> LeadAsync(params ulong[] ids) => node.HeartbeatAsync(new()
        {
            WorkerId = "1",
            RunningShards = { ids },
            ShardLeaderInfo = { ids.Select(id => new ShardLeaderInfo { ShardId = id, LeaderId = 1 }) },
        }).ResponseAsync;
    }
}
