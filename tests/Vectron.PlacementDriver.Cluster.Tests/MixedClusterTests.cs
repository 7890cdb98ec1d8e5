using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Native AOT nodes and JIT nodes form one cluster, and read each other's log entries and snapshots.</summary>
[Trait("Category", "Long")]
public sealed class MixedClusterTests
{
    private const int SnapshotInterval = 100;

    // Each feature level has its own snapshot format, which omits the properties that later levels added.
    public static TheoryData<int> Levels => [FeatureLevels.OldestServed, FeatureLevels.Newest];

    [SkippableTheory]
    [MemberData(nameof(Levels))]
    public async Task Cluster_WithNativeAndJitNodes_ReachesEqualStateHashes(int level)
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "needs Linux, because it reads /proc");
        Skip.If(TestedPrograms.Folder is null, "set VECTRON_BIN to the folder that .ci/native writes");
        await using var cluster = ProcessCluster.Create(
            3, "-max-feature-level", $"{level}", "-snapshot-interval", $"{SnapshotInterval}", "-unhealthy-after", "1h");
        cluster.Nodes[0].Program = TestedPrograms.JitServer;
        await StartAndVerifyProgramsAsync(cluster);
        await Eventually.ResultAsync(
            async () => (await cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel,
            reportedLevel => reportedLevel == level);
        await WriteThroughEachNodeAsync(cluster, "before");
        await Eventually.TrueAsync(
            () => Task.FromResult(cluster.Nodes.All(node => HasSnapshot(cluster.GetDataDirectory(node)))),
            () => "every node should take a snapshot");
        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();

        // Swap the native and JIT programs, so that each one reads the files that the other wrote.
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
            node.Program = node.Program == TestedPrograms.JitServer ? TestedPrograms.Server : TestedPrograms.JitServer;
        }

        await StartAndVerifyProgramsAsync(cluster);
        await WriteThroughEachNodeAsync(cluster, "after");

        (await cluster.GetStateHashesAsync()).Distinct().Should().ContainSingle();
        (await cluster.Nodes[0].GetCollectionNamesAsync()).Should().HaveCount(6);
    }

    private static async Task StartAndVerifyProgramsAsync(ProcessCluster cluster)
    {
        cluster.StartAll();
        await cluster.WaitUntilReadyAsync();
        foreach (var node in cluster.Nodes)
        {
            (await File.ReadAllTextAsync($"/proc/{node.ProcessId}/maps")).Contains("libclrjit.so", StringComparison.Ordinal)
                .Should().Be(node.Program == TestedPrograms.JitServer, "only a JIT node loads the JIT compiler, and node {0} runs {1}", node.NodeId, node.Program);
        }
    }

    // Creates workers and a collection through each node.
    private static async Task WriteThroughEachNodeAsync(ProcessCluster cluster, string namePrefix)
    {
        foreach (var node in cluster.Nodes)
        {
            for (var i = 0; i < SnapshotInterval / 2; i++)
            {
                await EnrollWorkerAsync(node, $"{namePrefix}-{node.NodeId}-{i % 4}");
            }

            var request = new CreateCollectionRequest { Name = $"{namePrefix}-{node.NodeId}", Dimension = 4 };
            await Eventually.TrueAsync(
                async () => (await node.GetCollectionNamesAsync()).Contains(request.Name) || (await node.Client.CreateCollectionAsync(request, CreateCallOptions())).Success,
                () => node.Output);
        }
    }

    private static Task EnrollWorkerAsync(DriverProcess node, string host) => Eventually.TrueAsync(
        async () =>
        {
            var worker = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"{host}:1", RaftAddress = $"{host}:2" }, CreateCallOptions());
            return (await node.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId }, CreateCallOptions())).Ok;
        },
        () => node.Output);

    private static bool HasSnapshot(string directory) =>
        Directory.EnumerateFiles(Path.Combine(directory, "snapshots"), "*.snapshot").Any();

    private static CallOptions CreateCallOptions() => new(deadline: DateTime.UtcNow.AddSeconds(10));
}
