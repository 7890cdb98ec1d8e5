using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Watching;

[Collection(SharedCluster.Name)]
public sealed class WatchCommandTests(ClusterFixture sharedCluster)
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Watch_WhileACollectionIsCreatedAndDeleted_PrintsEachChange()
    {
        await using var cluster = await ProcessCluster.StartLightweightAsync(
            1, "-shards-per-collection", "2", "-first-shard-id", "1");
        await cluster.EnrollWorkerAsync();
        var client = cluster.Nodes[0].Client;
        using var watch = StartWatch(cluster.Nodes[0]);
        (await watch.StandardOutput.ReadLineAsync()).Should().EndWith("now 1 worker, 0 collections, 0 shards, 1 node");

        await client.CreateCollectionAsync(new CreateCollectionRequest { Name = "short", Dimension = 2, Distance = "euclidean" });
        await client.DeleteCollectionAsync(new DeleteCollectionRequest { Name = "short" });

        var lines = await ReadUntilAsync(watch, line => line.EndsWith("deleted", StringComparison.Ordinal));
        watch.Kill();
        lines.Select(line => line[(line.IndexOf(' ', StringComparison.Ordinal) + 1)..])
            .Where(line => !line.StartsWith("worker", StringComparison.Ordinal))
            .Should().StartWith("collection short created, dimension 2, euclidean").And.Contain("shard 1 of short: replicas 1")
            .And.Contain("shard 2 of short: replicas 1").And.Contain("collection short deleted");
        lines.Select(line => long.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture)).Should().BeInAscendingOrder();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Watch_AsJson_PrintsOneObjectPerLine()
    {
        using var watch = StartWatch(sharedCluster.Nodes[0], "--progress", "-o", "json");

        var lines = await ReadUntilAsync(watch, line => line.Contains("progress", StringComparison.Ordinal));

        watch.Kill();
        lines.Select(line => JsonDocument.Parse(line).RootElement.GetProperty("step").GetString())
            .Should().StartWith("picture").And.EndWith("progress");
    }

    [Fact]
    public async Task Watch_WithADuration_ExitsAfterThatDuration()
    {
        // Retry, because on a busy machine the second may pass before the first message arrives.
        var run = await Eventually.ResultAsync(
            () => sharedCluster.RunAsync("watch", "--for", "1s"),
            run => run.ExitCode != (int)ExitCode.Unreachable);

        run.ExitCode.Should().Be(0, run.ToString());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Watch_WhenItsReaderIsGone_EndsWithoutAnotherChange()
    {
        using var watch = StartWatch(sharedCluster.Nodes[0]);
        await watch.StandardOutput.ReadLineAsync();

        watch.StandardOutput.Close();

        await watch.WaitForExitAsync().WaitAsync(Eventually.Limit);
        watch.ExitCode.Should().Be(0);
    }

    [Theory]
    [InlineData("--timeout")]
    [InlineData("--for")]
    public async Task Watch_WithoutANode_SaysSoAndExitsWith3(string limit)
    {
        var run = await InProcessCli.RunAsync("watch", limit, "500ms", "--address", $"127.0.0.1:{FreePorts.Take()}");

        run.ExitCode.Should().Be(3);
        run.Errors.Should().Contain("no node has answered for");
    }

    private static Process StartWatch(DriverProcess node, params string[] arguments) =>
        CliProcess.Start(["watch", "--address", node.Addresses.Grpc, "--timeout", "1m", .. arguments]);

    private static async Task<List<string>> ReadUntilAsync(Process watch, Func<string, bool> isLastLine)
    {
        var lines = new List<string>();
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        while (lines.Count == 0 || !isLastLine(lines[^1]))
        {
            lines.Add(await watch.StandardOutput.ReadLineAsync(timeout.Token)
                ?? throw new EndOfStreamException("the watch command exited before it printed the expected line"));
        }

        return lines;
    }
}
