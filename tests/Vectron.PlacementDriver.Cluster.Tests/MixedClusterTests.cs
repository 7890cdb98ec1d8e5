using Grpc.Core;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Native and JIT nodes form one cluster, and read each other's log entries and snapshots.</summary>
[Trait("Category", "Long")]
public sealed class MixedClusterTests
{
    private const int SnapshotInterval = 100;

    // Each level has a snapshot format of its own, which leaves out the members of later levels.
    public static TheoryData<int> Levels => [.. Enumerable.Range(FeatureLevels.First, FeatureLevels.Newest)];

    [SkippableTheory]
    [MemberData(nameof(Levels))]
    public async Task Nodes_NativeAndJit_ReachEqualStateHashes(int level)
    {
        Skip.If(TestedPrograms.Folder is null, "set VECTRON_BIN to the folder that .ci/native writes");
        await using var cluster = ProcessCluster.Plan(
            3, "-max-feature-level", $"{level}", "-snapshot-interval", $"{SnapshotInterval}", "-unhealthy-after", "1h");
        cluster.Nodes[0].Program = TestedPrograms.JitServer;
        await StartAsync(cluster);
        await Eventually.ResultAsync(
            async () => (await cluster.Nodes[0].Operator.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel,
            reported => Math.Max(reported, FeatureLevels.First) == level);
        await WriteAsync(cluster, "before");
        await Eventually.TrueAsync(
            () => Task.FromResult(cluster.Nodes.All(node => HasSnapshot(cluster.DataDirectoryOf(node)))),
            () => "every node should take a snapshot");
        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();

        // Each node continues with the files that the other kind of program wrote.
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
            node.Program = node.Program == TestedPrograms.JitServer ? TestedPrograms.Server : TestedPrograms.JitServer;
        }

        await StartAsync(cluster);
        await WriteAsync(cluster, "after");

        (await cluster.StateHashesAsync()).Distinct().Should().ContainSingle();
        (await cluster.Nodes[0].CollectionsAsync()).Should().HaveCount(6);
    }

    private static async Task StartAsync(ProcessCluster cluster)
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
    private static async Task WriteAsync(ProcessCluster cluster, string name)
    {
        foreach (var node in cluster.Nodes)
        {
            for (var i = 0; i < SnapshotInterval / 2; i++)
            {
                await EnrollAsync(node, $"{name}-{node.NodeId}-{i % 4}");
            }

            var request = new CreateCollectionRequest { Name = $"{name}-{node.NodeId}", Dimension = 4 };
            await Eventually.TrueAsync(
                async () => (await node.CollectionsAsync()).Contains(request.Name) || (await node.Client.CreateCollectionAsync(request, WithDeadline())).Success,
                () => node.Output);
        }
    }

    private static Task EnrollAsync(DriverProcess node, string host) => Eventually.TrueAsync(
        async () =>
        {
            var worker = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"{host}:1", RaftAddress = $"{host}:2" }, WithDeadline());
            return (await node.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = worker.WorkerId }, WithDeadline())).Ok;
        },
        () => node.Output);

    private static bool HasSnapshot(string directory) =>
        Directory.EnumerateFiles(Path.Combine(directory, "snapshots")).Any();

    private static CallOptions WithDeadline() => new(deadline: DateTime.UtcNow.AddSeconds(10));
}
