using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Upgrades three nodes from the newest release to this build and rolls them back, while workers, clients and watchers
/// are busy. <c>tests/rolling-upgrade.sh</c> runs only this test, from any release.
/// </summary>
[Trait("Category", "Long")]
public sealed class RollingUpgradeTests : IAsyncLifetime
{
    private const int WritesBetweenSteps = 30;

    private const string MaxFeatureLevelVariable = "VECTRON_PD_MAX_FEATURE_LEVEL";

    // Write enough entries for a snapshot while a node is down, so that it must install a snapshot from the other
    // build.
    private const int SnapshotInterval = 100;
    private const int WritesWhileDown = 60;

    // Replicas move because one worker is drained, a second dies and a third restarts repeatedly.
    private const string Scenario = """
        {
          "about": "The driver's nodes are replaced one after the other.",
          "seed": 7, "workers": 6, "spare": 1, "collections": 2,
          "steps": [
            { "at": "5s", "do": "start", "workers": "spare" },
            { "at": "15s", "do": "drain", "workers": "1" },
            { "at": "20s", "do": "restart", "workers": "3", "for": "5s", "every": "40s", "times": 5 },
            { "at": "45s", "do": "create", "collection": "later" },
            { "at": "60s", "do": "kill", "workers": "2" },
            { "at": "90s", "do": "rebalance" },
            { "at": "120s", "do": "delete", "collection": "later" },
            { "at": "150s", "do": "start", "workers": "2" },
          ],
          "end": { "within": "15m", "quiet": "15s", "spread": 1000 },
        }
        """;

    private readonly ProcessCluster cluster = ProcessCluster.Plan(
        3, "-shards-per-collection", "4", "-unhealthy-after", "12s", "-down-after", "25s", "-snapshot-interval", $"{SnapshotInterval}");

    private readonly List<string> registered = [];

    private string released = "";

    private string[] Addresses => [.. cluster.Nodes.Select(node => node.Addresses.Grpc)];

    public async Task InitializeAsync()
    {
        released = await ReleasedProgram.PathAsync();
        foreach (var node in cluster.Nodes)
        {
            node.Program = released;
        }

        try
        {
            cluster.StartAll();
            await cluster.WaitUntilReadyAsync();

            // The first release has no feature levels and reports 0.
            await Eventually.ResultAsync(FeatureLevelAsync, level => Math.Max(level, FeatureLevels.First) == ReleasedProgram.Release.FeatureLevel);
        }
        catch
        {
            // xUnit does not call DisposeAsync if initialization fails.
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task DisposeAsync() => await cluster.DisposeAsync();

    [Fact]
    public async Task Nodes_UpgradedRolledBackAndUpgradedOneByOne_LoseNothing()
    {
        using var fleet = new Fleet(Scenario, Addresses);
        await using var watcher = new Watcher(Addresses);

        PinFeatureLevel(true);
        await ReplaceAllAsync(DriverProcess.CurrentProgram, "there");
        (await FeatureLevelAsync()).Should().Be(ReleasedProgram.Release.FeatureLevel);
        await ReplaceAllAsync(released, "back");
        PinFeatureLevel(false);
        await ReplaceAllAsync(DriverProcess.CurrentProgram, "again");
        await Eventually.ResultAsync(FeatureLevelAsync, level => level == FeatureLevels.Newest);

        await fleet.ShouldSucceedAsync();
        await watcher.ShouldSeeEverythingAsync();
        await AssertNothingLostAsync();
    }

    [Fact]
    public async Task Nodes_ReplacedAllAtOnce_LoseNothing()
    {
        await cluster.EnrollWorkerAsync();
        PinFeatureLevel(true);
        foreach (var (name, program) in new[] { ("there", DriverProcess.CurrentProgram), ("back", released), ("again", DriverProcess.CurrentProgram) })
        {
            await WriteAsync(name, writers => writers.WaitForMoreAsync(WritesWhileDown));
            foreach (var node in cluster.Nodes)
            {
                node.Signal(Signals.Terminate);
            }

            foreach (var node in cluster.Nodes)
            {
                _ = await node.WaitForExitAsync();
                node.Program = program;
            }

            cluster.StartAll();
            await cluster.WaitUntilReadyAsync();
            await AssertNothingLostAsync();
        }
    }

    // A rollback is possible only while the cluster is still at the release's feature level.
    private void PinFeatureLevel(bool isPinned)
    {
        foreach (var node in cluster.Nodes)
        {
            _ = isPinned ? node.Environment.TryAdd(MaxFeatureLevelVariable, $"{ReleasedProgram.Release.FeatureLevel}") : node.Environment.Remove(MaxFeatureLevelVariable);
        }
    }

    private async Task<long> FeatureLevelAsync() =>
        (await cluster.Nodes[0].Operator.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel;

    // Replace the leader last, so that it sends its snapshots to nodes of the other build.
    private async Task ReplaceAllAsync(string program, string name)
    {
        var leader = await cluster.LeaderAsync();
        foreach (var node in cluster.Nodes.OrderBy(node => node == leader))
        {
            await WriteAsync($"{name}-{node.NodeId}", async writers =>
            {
                await writers.WaitForMoreAsync(WritesBetweenSteps);
                node.Signal(Signals.Terminate);
                (await node.WaitForExitAsync()).Should().Be(0, node.Output);
                await writers.WaitForMoreAsync(WritesWhileDown);
                node.Program = program;
                node.Start();
                await node.WaitUntilReadyAsync();
                await writers.WaitForMoreAsync(WritesBetweenSteps);
            });
        }

        await AssertNothingLostAsync();
    }

    private async Task WriteAsync(string name, Func<RepeatingWriters, Task> whileWriting)
    {
        await using var writers = new RepeatingWriters(name, Addresses);
        await whileWriting(writers);
        await writers.StopAsync();
        writers.Failures.Should().BeEmpty();
        registered.AddRange(writers.Registered);
    }

    private async Task AssertNothingLostAsync()
    {
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle("nodes of both builds hold the same state");
        foreach (var node in cluster.Nodes)
        {
            (await node.Client.ListRerankersAsync(new ListRerankersRequest())).Rerankers.Select(reranker => reranker.GrpcAddress)
                .Should().BeEquivalentTo(registered, "nothing acknowledged may be missing on node {0}", node.NodeId);
        }

        NodeLog.ProblemsOf(cluster.Nodes).Should().BeEmpty();
    }
}
