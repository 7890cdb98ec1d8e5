using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Upgrades three nodes from the newest release to this build and rolls them back, while workers, clients and watchers
/// are busy. <c>tests/scripts/rolling-upgrade.sh</c> runs only these tests, and can start from any release of a
/// level at which this build serves.
/// </summary>
[Trait("Category", "Long")]
public sealed class RollingUpgradeTests : IAsyncLifetime
{
    private const int WritesBetweenSteps = 30;

    private const string MaxFeatureLevelVariable = "VECTRON_PD_MAX_FEATURE_LEVEL";

    // While a node is down, the test writes enough entries to trigger a snapshot. When the node returns, it must
    // install that snapshot, which the other build wrote.
    private const int SnapshotInterval = 100;
    private const int WritesWhileDown = 60;

    private const int WorkerCount = 7;

    // This scenario makes replicas move: worker 1 is drained, worker 2 dies, and worker 3 restarts repeatedly.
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

    private readonly ProcessCluster cluster = ProcessCluster.Create(
        3, "-shards-per-collection", "4", "-unhealthy-after", "12s", "-down-after", "25s", "-snapshot-interval", $"{SnapshotInterval}");

    private readonly List<string> registeredAddresses = [];

    private string releasedProgramPath = "";

    private string[] Addresses => [.. cluster.Nodes.Select(node => node.Addresses.Grpc)];

    public async Task InitializeAsync()
    {
        releasedProgramPath = await ReleasedProgram.GetPathAsync();
        foreach (var node in cluster.Nodes)
        {
            node.Program = releasedProgramPath;
        }

        try
        {
            cluster.StartAll();
            await cluster.WaitUntilReadyAsync();
            await Eventually.ResultAsync(GetFeatureLevelAsync, level => level == ReleasedProgram.Release.FeatureLevel);
        }
        catch
        {
            // xUnit does not call DisposeAsync if initialization fails.
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async Task DisposeAsync() => await cluster.DisposeAsync();

    [LinuxFact("sends signals")]
    public async Task RollingUpgrade_WithRollbackAndSecondUpgrade_LosesNoData()
    {
        using var simulator = new SimulatorProcess(Scenario, Addresses);
        await using var watcher = new ClusterWatcher(Addresses);

        SetFeatureLevelPinned(true);
        await ReplaceNodesOneByOneAsync(DriverProcess.CurrentProgram, "upgrade");
        (await GetFeatureLevelAsync()).Should().Be(ReleasedProgram.Release.FeatureLevel);
        await ReplaceNodesOneByOneAsync(releasedProgramPath, "rollback");
        SetFeatureLevelPinned(false);
        await ReplaceNodesOneByOneAsync(DriverProcess.CurrentProgram, "reupgrade");
        await Eventually.ResultAsync(GetFeatureLevelAsync, level => level == FeatureLevels.Newest);

        await ConfirmCopiesUntilEndAsync(simulator);
        await simulator.AssertSucceedsAsync();
        await watcher.AssertCatchesUpAsync();
        await AssertNothingLostAsync();
    }

    [LinuxFact("sends signals")]
    public async Task UpgradeAndRollback_OfAllNodesAtOnce_LosesNoData()
    {
        await cluster.EnrollWorkerAsync();
        SetFeatureLevelPinned(true);
        foreach (var (phaseName, program) in new[] { ("upgrade", DriverProcess.CurrentProgram), ("rollback", releasedProgramPath), ("reupgrade", DriverProcess.CurrentProgram) })
        {
            await RunWithWritersAsync(phaseName, writers => writers.WaitForMoreWritesAsync(WritesWhileDown));
            foreach (var node in cluster.Nodes)
            {
                node.SendSignal(Signals.Terminate);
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
    private void SetFeatureLevelPinned(bool isPinned)
    {
        foreach (var node in cluster.Nodes)
        {
            _ = isPinned ? node.Environment.TryAdd(MaxFeatureLevelVariable, $"{ReleasedProgram.Release.FeatureLevel}") : node.Environment.Remove(MaxFeatureLevelVariable);
        }
    }

    private async Task<long> GetFeatureLevelAsync() =>
        (await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel;

    // The manual's last upgrade step. Without it, a drain waits while a copy from before the upgrade leads its shard.
    // These workers send full snapshots, so they need no scrub. The simulator would notice lost vectors.
    private async Task ConfirmCopiesUntilEndAsync(SimulatorProcess simulator)
    {
        var node = cluster.Nodes[0];
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(5));
        while (!simulator.HasExited && await timer.WaitForNextTickAsync())
        {
            foreach (var workerId in Enumerable.Range(1, WorkerCount).Select(id => $"{id}"))
            {
                try
                {
                    var copies = await node.WorkerClient.DescribeCopiesAsync(new DescribeCopiesRequest { WorkerId = workerId });
                    if (copies.Shards.SelectMany(shard => shard.Copies).Any(copy => $"{copy.WorkerId}" == workerId && !copy.Proven))
                    {
                        var shards = copies.Shards.Select(shard => new CheckedShard { ShardId = shard.ShardId, Epoch = shard.Epoch });
                        await node.WorkerClient.ConfirmCopiesAsync(new ConfirmCopiesRequest { WorkerId = workerId, Revision = copies.Revision, Shards = { shards } });
                    }
                }
                catch (RpcException exception) when (exception.StatusCode is StatusCode.Aborted or StatusCode.NotFound or StatusCode.Unavailable)
                {
                    // The worker is away or one of its shards is moving. The next round tries again.
                }
            }
        }
    }

    // Replace the leader last, so that it sends its snapshots to nodes that already run the other build.
    private async Task ReplaceNodesOneByOneAsync(string program, string phaseName)
    {
        var leader = await cluster.GetLeaderAsync();
        foreach (var node in cluster.Nodes.OrderBy(node => node == leader))
        {
            await RunWithWritersAsync($"{phaseName}-{node.NodeId}", async writers =>
            {
                await writers.WaitForMoreWritesAsync(WritesBetweenSteps);
                node.SendSignal(Signals.Terminate);
                (await node.WaitForExitAsync()).Should().Be(0, node.Output);
                await writers.WaitForMoreWritesAsync(WritesWhileDown);
                node.Program = program;
                node.Start();
                await node.WaitUntilReadyAsync();
                await writers.WaitForMoreWritesAsync(WritesBetweenSteps);
            });
        }

        await AssertNothingLostAsync();
    }

    private async Task RunWithWritersAsync(string phaseName, Func<DuplicateWriteClients, Task> whileWriting)
    {
        await using var writers = new DuplicateWriteClients(phaseName, Addresses);
        await whileWriting(writers);
        await writers.StopAsync();
        writers.Failures.Should().BeEmpty();
        registeredAddresses.AddRange(writers.RegisteredAddresses);
    }

    private async Task AssertNothingLostAsync()
    {
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle("nodes of both builds hold the same state");
        foreach (var node in cluster.Nodes)
        {
            (await node.Client.ListRerankersAsync(new ListRerankersRequest())).Rerankers.Select(reranker => reranker.GrpcAddress)
                .Should().BeEquivalentTo(registeredAddresses, "node {0} must have every acknowledged write", node.NodeId);
        }

        NodeLog.FindErrors(cluster.Nodes).Should().BeEmpty();
    }
}
