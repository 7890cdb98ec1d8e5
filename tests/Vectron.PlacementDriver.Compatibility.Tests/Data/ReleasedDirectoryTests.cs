using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Compatibility.Tests.Surface;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Compatibility.Tests.Data;

/// <summary>A node starts on the data directory of a released node that was killed.</summary>
public sealed class ReleasedDirectoryTests
{
    [Theory]
    [MemberData(nameof(Release.Commits), MemberType = typeof(Release))]
    public async Task Node_OnAReleasedDirectory_ServesItsStateAndAcceptsWrites(string commit)
    {
        // The released program took this backup right after a start on the same directory.
        var stored = await ReleasedData.ReadAsync(Release.Of(commit), backup: true);
        await using var released = await ReleasedNode.StartAsync(Release.Of(commit));
        var node = released.Process;

        (await node.CollectionsAsync()).Should().BeEquivalentTo(stored.Collections.Keys);
        (await node.Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Select(worker => worker.GrpcAddress)
            .Should().BeEquivalentTo(stored.Workers.Values.Select(worker => worker.GrpcAddress));
        (await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "new:6201", RaftAddress = "new:7201" }))
            .WorkerId.Should().Be($"{stored.NextWorkerId}", "worker ids continue from the stored counter");
    }

    [Theory]
    [MemberData(nameof(Release.Commits), MemberType = typeof(Release))]
    public async Task Metrics_OfARelease_AreStillExported(string commit)
    {
        await using var released = await ReleasedNode.StartAsync(Release.Of(commit));

        var offered = await DescribeMetricsAsync(released.Process);

        SurfaceFile.ShouldStillOffer(Release.Of(commit), "metrics", offered);
    }

    [Theory]
    [MemberData(nameof(Release.Commits), MemberType = typeof(Release))]
    public async Task Node_RestartedAtTheNewestLevel_HasTheNewestFormatsAndKeepsEverything(string commit)
    {
        await using var released = await ReleasedNode.StartAsync(Release.Of(commit), "-snapshot-interval", "100");
        var node = released.Process;
        var collections = await node.CollectionsAsync();
        List<string> workers = [];
        await Eventually.TrueAsync(
            async () =>
            {
                for (var i = 0; i < 10; i++)
                {
                    workers.Add($"new-{workers.Count}:7201");
                    _ = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = $"new-{workers.Count}:6201", RaftAddress = workers[^1] });
                }

                return HasSnapshotOfLevel(released.NodeDirectory, FeatureLevels.Newest);
            },
            () => "a snapshot of the newest level should be written");

        await node.KillAsync();
        node.Start();
        await node.WaitUntilReadyAsync();

        Directory.GetDirectories(released.NodeDirectory).Select(Path.GetFileName).Should().Contain("log").And.NotContain("wal");
        (await node.CollectionsAsync()).Should().BeEquivalentTo(collections);
        (await node.Client.ListWorkersAsync(new ListWorkersRequest())).Workers.Select(worker => worker.RaftAddress).Should().Contain(workers);
        var offered = await DescribeMetricsAsync(node);
        if (!GoldenFiles.Recording)
        {
            SurfaceFile.ShouldStillOffer(Release.Of(commit), "metrics", offered);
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
    private static async Task<IEnumerable<(string Name, string Is)>> DescribeMetricsAsync(DriverProcess node)
    {
        _ = await node.CollectionsAsync();
        _ = await node.Client.RegisterWorkerAsync(new RegisterWorkerRequest { GrpcAddress = "last:6201", RaftAddress = "last:7201" });
        using var http = new HttpClient();
        return MetricsSurface.Describe(await http.GetStringAsync(new Uri($"http://{node.Addresses.Http}/metrics")));
    }
}
