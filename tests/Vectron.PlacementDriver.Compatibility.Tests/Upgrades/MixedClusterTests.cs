using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>Runs nodes of this build beside released ones, in other ways than a rolling upgrade does.</summary>
[Trait("Category", "Long")]
public sealed class MixedClusterTests : IAsyncLifetime
{
    private readonly ProcessCluster cluster = ProcessCluster.Create(3, "-unhealthy-after", "1h");
    private readonly List<string> acknowledged = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await cluster.DisposeAsync();

    [LinuxTheory("runs a shell script")]
    [InlineData(1)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    public async Task NewCluster_WithSomeReleasedNodes_ServesAtTheirLevel(params int[] releasedNodeIds)
    {
        await StartAsync(Release.Newest, [.. releasedNodeIds.Select(id => cluster.Nodes[id - 1])]);

        foreach (var node in cluster.Nodes)
        {
            await WriteAsync(node);
        }

        await AssertNothingLostAsync();
    }

    [LinuxFact("runs a shell script")]
    public async Task RollingUpgrade_BegunByMistakeFromAnOlderLevel_LeavesTheOldNodesServing()
    {
        var release = Release.OfLevel(FeatureLevels.OldestServed - 1);
        await StartAsync(release, [.. cluster.Nodes]);
        var upgraded = await cluster.GetLeaderAsync();
        var first = cluster.Nodes.First(node => node != upgraded);
        var second = cluster.Nodes.Last(node => node != upgraded);
        await WriteAsync(upgraded);

        await upgraded.KillAsync();
        upgraded.Program = DriverProcess.CurrentProgram;
        await upgraded.StartAndWaitUntilRespondingAsync();
        await WriteAsync(first);
        await WriteAsync(second);

        // The upgraded node must count for the majority. Then it has the longest log, and only it can be elected.
        await first.KillAsync();
        await WriteAsync(second);
        await second.KillAsync();
        first.Start();
        await WriteAsync(first);
        second.Start();
        await WriteAsync(second);
        (await GetFeatureLevelAsync(first)).Should().Be(release.FeatureLevel);
        (await upgraded.GetStateAsync()).GetProperty("waitingFor").GetString()
            .Should().Contain($"level {FeatureLevels.OldestServed}");

        // The right steps still work.
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
            node.Program = DriverProcess.CurrentProgram;
        }

        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        await Eventually.ResultAsync(() => GetFeatureLevelAsync(first), level => level == FeatureLevels.Newest);
        await AssertNothingLostAsync();
    }

    private async Task StartAsync(Release release, DriverProcess[] releasedNodes)
    {
        foreach (var node in releasedNodes)
        {
            node.Program = await ReleasedProgram.GetPathAsync(release);
        }

        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        await Eventually.ResultAsync(
            () => GetFeatureLevelAsync(cluster.Nodes[0]), level => level == release.FeatureLevel);
    }

    // The write is repeated until a leader is elected. That has no further effect.
    private async Task WriteAsync(DriverProcess node)
    {
        var request = new RegisterRerankerRequest { GrpcAddress = $"reranker-{acknowledged.Count}.invalid:6301" };
        await Eventually.TrueAsync(
            async () => (await node.Client.RegisterRerankerAsync(request)).Success,
            () => $"node {node.NodeId} should serve:\n{string.Join('\n', cluster.Nodes.Select(each => each.Output))}");
        acknowledged.Add(request.GrpcAddress);
    }

    private async Task AssertNothingLostAsync()
    {
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        foreach (var node in cluster.Nodes)
        {
            var response = await node.Client.ListRerankersAsync(new ListRerankersRequest());
            response.Rerankers.Select(reranker => reranker.GrpcAddress).Should().BeEquivalentTo(acknowledged);
        }

        NodeLog.FindErrors(cluster.Nodes).Should().BeEmpty();
    }

    private static async Task<long> GetFeatureLevelAsync(DriverProcess node) =>
        (await node.ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel;
}
