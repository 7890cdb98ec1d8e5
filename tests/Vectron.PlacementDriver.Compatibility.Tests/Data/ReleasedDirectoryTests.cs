using Vectron.PlacementDriver.Compatibility.Tests.Surface;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>
/// Starts a node of this build on an existing data directory. A node of an earlier release wrote that directory and was
/// then killed.
/// </summary>
public sealed class ReleasedDirectoryTests
{
    public static TheoryData<string> NewestCommit => [Release.Newest.Commit];

    [Theory]
    [MemberData(nameof(Release.EarlierCommits), MemberType = typeof(Release))]
    [Trait("Category", "Long")]
    public Task Node_OnDataDirectoryOfAnEarlierRelease_WorksAsOnThatOfTheNewest(string commit) =>
        Node_OnDataDirectoryOfARelease_ServesTheStoredStateAcceptsWritesAndExportsTheReleasedMetrics(commit);

    [Theory]
    [MemberData(nameof(NewestCommit))]
    public async Task Node_OnDataDirectoryOfARelease_ServesTheStoredStateAcceptsWritesAndExportsTheReleasedMetrics(string commit)
    {
        // The expected state comes from a backup. The earlier release was started on the same data directory and took
        // this backup immediately.
        var storedState = await ReleasedData.ReadStateAsync(Release.Of(commit), ReleasedData.Backup);
        await using var fixture = await NodeWithReleasedData.StartAsync(Release.Of(commit));
        var node = fixture.Process;

        (await node.GetCollectionNamesAsync()).Should().BeEquivalentTo(storedState.Collections.Keys);
        (await node.Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Select(worker => worker.GrpcAddress)
            .Should().BeEquivalentTo(storedState.Workers.Values.Select(worker => worker.GrpcAddress));
        (await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "new:6201", RaftAddress = "new:7201" }))
            .WorkerId.Should().Be($"{storedState.NextWorkerId}", "worker ids continue from the stored counter");
        var metrics = await DescribeMetricsAsync(node);
        if (commit == Release.Newest.Commit)
        {
            SurfaceFile.AssertBackwardCompatible("metrics", metrics);
        }
    }

    [Theory]
    [MemberData(nameof(Release.Commits), MemberType = typeof(Release))]
    [Trait("Category", "Long")]
    public async Task Node_RestartedAtTheNewestFeatureLevel_UsesTheNewestFormatsAndKeepsAllData(string commit)
    {
        await using var fixture = await NodeWithReleasedData.StartAsync(Release.Of(commit), "-snapshot-interval", "100");
        var node = fixture.Process;
        var collections = await node.GetCollectionNamesAsync();
        List<string> raftAddresses = [];
        await Eventually.TrueAsync(
            async () =>
            {
                for (var i = 0; i < 10; i++)
                {
                    raftAddresses.Add($"new-{raftAddresses.Count}:7201");
                    _ = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"new-{raftAddresses.Count}:6201", RaftAddress = raftAddresses[^1] });
                }

                return HasSnapshotOfLevel(fixture.NodeDirectory, FeatureLevels.Newest);
            },
            () => "a snapshot at the newest feature level should be written");

        await node.KillAsync();
        node.Start();
        await node.WaitUntilReadyAsync();

        Directory.GetDirectories(fixture.NodeDirectory).Select(Path.GetFileName).Should().Contain("log").And.NotContain("wal");
        (await node.GetCollectionNamesAsync()).Should().BeEquivalentTo(collections);
        (await node.Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Select(worker => worker.RaftAddress).Should().Contain(raftAddresses);
        var metrics = await DescribeMetricsAsync(node);
        if (commit == Release.Newest.Commit && !GoldenFiles.IsRecording)
        {
            SurfaceFile.AssertBackwardCompatible("metrics", metrics);
        }
    }

    private static bool HasSnapshotOfLevel(string nodeDirectory, int level)
    {
        try
        {
            return Directory.EnumerateFiles(Path.Combine(nodeDirectory, "snapshots"), "*.snapshot")
                .Any(path => File.ReadAllText(path).Contains($"{{\"version\":{level},", StringComparison.Ordinal));
        }
        catch (FileNotFoundException)
        {
            // The node has just replaced that snapshot.
            return false;
        }
    }

    // A histogram is exported only after its first measurement, so the node has to read and write first.
    private static async Task<IEnumerable<(string Name, string Description)>> DescribeMetricsAsync(DriverProcess node)
    {
        _ = await node.GetCollectionNamesAsync();
        _ = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "last:6201", RaftAddress = "last:7201" });
        using var http = new HttpClient();
        var metrics = await http.GetStringAsync(new Uri($"http://{node.Addresses.Http}/metrics"));

        // The exporter adds this label when it drops series. That is a fault, so the golden files do not list it.
        metrics.Should().NotContain("otel_metric_overflow");
        return MetricsSurface.Describe(metrics);
    }
}
