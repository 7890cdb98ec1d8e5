using System.Text.Json;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests the commands that read a stopped node's data directory or a backup.</summary>
public sealed class OfflineTests
{
    [Fact]
    public async Task Inspect_OfAKilledNode_ShowsTheStateThatItServed()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (_, last) = await CreateCollectionsAsync(cluster, collections: 3);
        var node = cluster.Nodes[0];
        await node.KillAsync();
        var directory = cluster.DataDirectoryOf(node);
        var before = LastWriteTimes(directory);

        var (code, output, error) = await DriverProgram.RunAsync("inspect", directory);

        code.Should().Be(0, error);
        var report = JsonDocument.Parse(output).RootElement;
        report.GetProperty("stateHash").GetString().Should().Be(last.GetProperty("stateHash").GetString());
        report.GetProperty("collections").GetInt32().Should().Be(3);
        LastWriteTimes(directory).Should().BeEquivalentTo(before, "inspecting must not change the directory");
    }

    [Fact]
    public async Task Inspect_WithoutATemporaryDirectory_SaysHowToSetOne()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        await cluster.Nodes[0].KillAsync();
        var directory = cluster.DataDirectoryOf(cluster.Nodes[0]);
        var missing = Path.Combine(directory, "missing");

        var (code, _, error) = await DriverProgram.RunWithTempAsync(missing, "inspect", directory);

        code.Should().NotBe(0);
        error.Should().Contain(missing).And.Contain("set TMPDIR");
    }

    // Operators may copy a data directory to a folder with any name before they wipe the original.
    [Fact]
    public async Task Inspect_OfADirectoryWithAnotherName_ShowsItsState()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (_, last) = await CreateCollectionsAsync(cluster, collections: 1);
        await cluster.Nodes[0].KillAsync();
        var saved = Path.Combine(cluster.DataDirectoryOf(cluster.Nodes[0]), "..", "saved");
        Directory.Move(cluster.DataDirectoryOf(cluster.Nodes[0]), saved);

        var (code, output, error) = await DriverProgram.RunAsync("inspect", saved);

        code.Should().Be(0, error);
        JsonDocument.Parse(output).RootElement.GetProperty("stateHash").GetString()
            .Should().Be(last.GetProperty("stateHash").GetString());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_AtAnEarlierIndex_ShowsTheStateAtThatIndex()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (first, last) = await CreateCollectionsAsync(cluster, collections: 3);
        await cluster.Nodes[0].KillAsync();
        var directory = cluster.DataDirectoryOf(cluster.Nodes[0]);
        var (from, to) = ($"{first.GetProperty("appliedIndex")}", $"{last.GetProperty("appliedIndex")}");

        var earlier = await DriverProgram.RunAsync("inspect", directory, from);
        var difference = await DriverProgram.RunAsync("diff", directory, from, to);

        JsonDocument.Parse(earlier.Output).RootElement.GetProperty("stateHash").GetString()
            .Should().Be(first.GetProperty("stateHash").GetString());
        difference.Output.Split('\n').Should().Contain(line => line.StartsWith("+ {\"collection\":{\"name\":\"c2\"", StringComparison.Ordinal))
            .And.NotContain(line => line.Contains("\"name\":\"c0\"", StringComparison.Ordinal), "c0 already existed at the earlier index");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_OfACompactedOrFutureIndex_NamesTheAvailableRange()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h", "-snapshot-interval", "1000");
        await cluster.EnrollWorkerAsync();
        await ProcessCluster.WriteUntilAsync(cluster.Nodes[0], 1_500);
        var directory = cluster.DataDirectoryOf(cluster.Nodes[0]);
        await Eventually.TrueAsync(
            () => Task.FromResult(Directory.EnumerateFiles(Path.Combine(directory, "snapshots"), "*.snapshot").Any()),
            () => "a snapshot should be written");
        await cluster.Nodes[0].KillAsync();

        var early = await DriverProgram.RunAsync("inspect", directory, "1");
        var late = await DriverProgram.RunAsync("inspect", directory, "999999999");

        early.Code.Should().Be(3);
        early.Error.Should().Contain("the state at index 1 is no longer available: the oldest state is at index");
        late.Code.Should().Be(3);
        late.Error.Should().Contain("index 999999999 does not exist yet: the last index is");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Salvage_OfASurvivingNode_WritesACompleteBackup()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        await CreateCollectionsAsync(cluster, collections: 2);
        await cluster.StateHashesAsync();
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
        }

        var directory = cluster.DataDirectoryOf(cluster.Nodes[2]);
        var backup = Path.Combine(directory, "..", "salvaged.jsonl");

        var (unconfirmedCode, _, warning) = await DriverProgram.RunAsync("salvage", directory, backup);
        var isWritten = File.Exists(backup);
        var (code, _, error) = await DriverProgram.RunAsync("salvage", directory, backup, "--accept-loss");
        var again = await DriverProgram.RunAsync("salvage", directory, backup, "--accept-loss");
        var inspected = await DriverProgram.RunAsync("inspect", backup);

        (unconfirmedCode, isWritten).Should().Be((2, false));
        warning.Should().Contain("is lost for good").And.Contain("repeat the command with --accept-loss");
        code.Should().Be(0, error);
        error.Should().Contain("is lost for good");
        var report = JsonDocument.Parse(inspected.Output).RootElement;
        report.GetProperty("kind").GetString().Should().Be("backup");
        report.GetProperty("collections").GetInt32().Should().Be(2);
        again.Code.Should().Be(3, "an existing file is never overwritten");
    }

    [Fact]
    public async Task Inspect_OfUnreadableInput_SaysWhy()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var directory = cluster.DataDirectoryOf(cluster.Nodes[0]);
        var truncated = Path.Combine(directory, "..", "cut.jsonl");
        await File.WriteAllTextAsync(truncated, "{\"version\":1");

        (await DriverProgram.RunAsync("inspect", directory)).Error.Should().Contain("is in use by process");
        (await DriverProgram.RunAsync("inspect", "/nowhere")).Error.Should().Contain("/nowhere does not exist");
        (await DriverProgram.RunAsync("inspect", truncated)).Code.Should().Be(3);
        (await DriverProgram.RunAsync("inspect", directory, "-5")).Error.Should().Contain("\"-5\" is not an index");
        (await DriverProgram.RunAsync("inspect")).Code.Should().Be(2);
    }

    // Returns the state after the first collection and after the last.
    private static async Task<(JsonElement First, JsonElement Last)> CreateCollectionsAsync(ProcessCluster cluster, int collections)
    {
        await cluster.EnrollWorkerAsync();
        JsonElement? first = null;
        for (var i = 0; i < collections; i++)
        {
            await cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = $"c{i}", Dimension = 4 });
            first ??= await cluster.Nodes[0].StateAsync();
        }

        return (first!.Value, await cluster.Nodes[0].StateAsync());
    }

    private static Dictionary<string, DateTime> LastWriteTimes(string directory) => Directory
        .EnumerateFiles(directory, "*", SearchOption.AllDirectories)
        .Where(file => !Path.GetFileName(file).StartsWith("lock", StringComparison.Ordinal))
        .ToDictionary(file => file, File.GetLastWriteTimeUtc);
}
