using System.Text.Json;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>Tests the commands that read a stopped node's data directory or a backup.</summary>
public sealed class OfflineTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_DataDirectoryOfAKilledNode_ShowsTheNodesLastState()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (_, lastState) = await CreateCollectionsAsync(cluster, collectionCount: 3);
        var node = cluster.Nodes[0];
        await node.KillAsync();
        var directory = cluster.GetDataDirectory(node);
        var writeTimesBefore = GetLastWriteTimes(directory);

        var (exitCode, output, error) = await DriverProgram.RunAsync("inspect", directory);

        exitCode.Should().Be(0, error);
        var report = JsonDocument.Parse(output).RootElement;
        report.GetProperty("stateHash").GetString().Should().Be(lastState.GetProperty("stateHash").GetString());
        report.GetProperty("collections").GetInt32().Should().Be(3);
        GetLastWriteTimes(directory).Should().BeEquivalentTo(writeTimesBefore, "inspecting must not change the directory");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_TempDirectoryDoesNotExist_SuggestsSettingTmpdir()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        await cluster.Nodes[0].KillAsync();
        var directory = cluster.GetDataDirectory(cluster.Nodes[0]);
        var missingDirectory = Path.Combine(directory, "missing");

        var (exitCode, _, error) = await DriverProgram.RunWithTempDirectoryAsync(missingDirectory, "inspect", directory);

        exitCode.Should().NotBe(0);
        error.Should().Contain(missingDirectory).And.Contain("set TMPDIR");
    }

    // Operators may copy a data directory to a folder with any name before they wipe the original.
    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_RenamedDataDirectory_ShowsTheStoredState()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (_, lastState) = await CreateCollectionsAsync(cluster, collectionCount: 1);
        await cluster.Nodes[0].KillAsync();
        var renamedDirectory = Path.Combine(cluster.GetDataDirectory(cluster.Nodes[0]), "..", "saved");
        Directory.Move(cluster.GetDataDirectory(cluster.Nodes[0]), renamedDirectory);

        var (exitCode, output, error) = await DriverProgram.RunAsync("inspect", renamedDirectory);

        exitCode.Should().Be(0, error);
        JsonDocument.Parse(output).RootElement.GetProperty("stateHash").GetString()
            .Should().Be(lastState.GetProperty("stateHash").GetString());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_AtAnEarlierIndex_ShowsTheStateAtThatIndex()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        var (firstState, lastState) = await CreateCollectionsAsync(cluster, collectionCount: 3);
        await cluster.Nodes[0].KillAsync();
        var directory = cluster.GetDataDirectory(cluster.Nodes[0]);
        var (fromIndex, toIndex) = ($"{firstState.GetProperty("appliedIndex")}", $"{lastState.GetProperty("appliedIndex")}");

        var inspectResult = await DriverProgram.RunAsync("inspect", directory, fromIndex);
        var diffResult = await DriverProgram.RunAsync("diff", directory, fromIndex, toIndex);

        JsonDocument.Parse(inspectResult.Output).RootElement.GetProperty("stateHash").GetString()
            .Should().Be(firstState.GetProperty("stateHash").GetString());
        diffResult.Output.Split('\n').Should().Contain(line => line.StartsWith("+ {\"collection\":{\"name\":\"c2\"", StringComparison.Ordinal))
            .And.NotContain(line => line.Contains("\"name\":\"c0\"", StringComparison.Ordinal), "c0 already existed at the earlier index");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_CompactedOrFutureIndex_ReportsTheAvailableRange()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h", "-snapshot-interval", "1000");
        await cluster.EnrollWorkerAsync();
        await ProcessCluster.WriteUntilIndexAsync(cluster.Nodes[0], 1_500);
        var directory = cluster.GetDataDirectory(cluster.Nodes[0]);
        await Eventually.TrueAsync(
            () => Task.FromResult(Directory.EnumerateFiles(Path.Combine(directory, "snapshots"), "*.snapshot").Any()),
            () => "a snapshot should be written");
        await cluster.Nodes[0].KillAsync();

        var compactedResult = await DriverProgram.RunAsync("inspect", directory, "1");
        var futureResult = await DriverProgram.RunAsync("inspect", directory, "999999999");

        compactedResult.Code.Should().Be(3);
        compactedResult.Error.Should().Contain("the state at index 1 is no longer available: the oldest state is at index");
        futureResult.Code.Should().Be(3);
        futureResult.Error.Should().Contain("index 999999999 does not exist yet: the last index is");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Salvage_DataDirectoryOfOneNode_WritesACompleteBackup()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        await CreateCollectionsAsync(cluster, collectionCount: 2);

        // Wait until all nodes have applied the same entries.
        await cluster.GetStateHashesAsync();
        foreach (var node in cluster.Nodes)
        {
            await node.KillAsync();
        }

        var directory = cluster.GetDataDirectory(cluster.Nodes[2]);
        var backup = Path.Combine(directory, "..", "salvaged.jsonl");

        var (unconfirmedExitCode, _, warning) = await DriverProgram.RunAsync("salvage", directory, backup);
        var isWrittenWithoutConfirmation = File.Exists(backup);
        var (exitCode, _, error) = await DriverProgram.RunAsync("salvage", directory, backup, "--accept-loss");
        var repeatedResult = await DriverProgram.RunAsync("salvage", directory, backup, "--accept-loss");
        var inspectResult = await DriverProgram.RunAsync("inspect", backup);

        (unconfirmedExitCode, isWrittenWithoutConfirmation).Should().Be((2, false));
        warning.Should().Contain("is lost for good").And.Contain("repeat the command with --accept-loss");
        exitCode.Should().Be(0, error);
        error.Should().Contain("is lost for good");
        var report = JsonDocument.Parse(inspectResult.Output).RootElement;
        report.GetProperty("kind").GetString().Should().Be("backup");
        report.GetProperty("collections").GetInt32().Should().Be(2);
        repeatedResult.Code.Should().Be(3, "an existing file is never overwritten");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Inspect_UnreadableInput_ReportsTheReason()
    {
        await using var cluster = await ProcessCluster.StartAsync(1);
        var directory = cluster.GetDataDirectory(cluster.Nodes[0]);
        var truncatedBackup = Path.Combine(directory, "..", "cut.jsonl");
        await File.WriteAllTextAsync(truncatedBackup, "{\"version\":1");

        (await DriverProgram.RunAsync("inspect", directory)).Error.Should().Contain("is in use by process");
        (await DriverProgram.RunAsync("inspect", "/nowhere")).Error.Should().Contain("/nowhere does not exist");
        (await DriverProgram.RunAsync("inspect", truncatedBackup)).Code.Should().Be(3);
        (await DriverProgram.RunAsync("inspect", directory, "-5")).Error.Should().Contain("\"-5\" is not an index");
        (await DriverProgram.RunAsync("inspect")).Code.Should().Be(2);
    }

    // A dangling link cannot be read even by root, who could read a lost+found.
    [LinuxFact("creates symbolic links")]
    [Trait("Category", "Long")]
    public async Task InspectAndSalvage_WithForeignFilesInTheDirectory_ReadTheStateAndWriteNothing()
    {
        await using var cluster = await ProcessCluster.StartAsync(1, "-unhealthy-after", "1h");
        await CreateCollectionsAsync(cluster, collectionCount: 1);
        await cluster.Nodes[0].KillAsync();
        var directory = cluster.GetDataDirectory(cluster.Nodes[0]);
        File.Delete(Path.Combine(directory, "lock.pid"));
        foreach (var folder in (string[])["", "log", "snapshots"])
        {
            var foreign = Directory.CreateDirectory(Path.Combine(directory, folder, "lost+found")).FullName;
            File.CreateSymbolicLink(Path.Combine(foreign, "#12"), "missing");
            File.CreateSymbolicLink(Path.Combine(directory, folder, "notes.json"), "missing");
        }

        var inspect = await DriverProgram.RunAsync("inspect", directory);
        var salvage = await DriverProgram.RunAsync("salvage", directory, Path.Combine(directory, "..", "salvaged.jsonl"), "--accept-loss");

        (inspect.Code, salvage.Code).Should().Be((0, 0), inspect.Error + salvage.Error);
        JsonDocument.Parse(inspect.Output).RootElement.GetProperty("collections").GetInt32().Should().Be(1);
        File.Exists(Path.Combine(directory, "lock.pid")).Should().BeFalse("the directory may be mounted read-only");
    }

    // Returns the node's state after the first collection was created, and after the last one was created.
    private static async Task<(JsonElement First, JsonElement Last)> CreateCollectionsAsync(ProcessCluster cluster, int collectionCount)
    {
        await cluster.EnrollWorkerAsync();
        JsonElement? first = null;
        for (var i = 0; i < collectionCount; i++)
        {
            await cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = $"c{i}", Dimension = 4 });
            first ??= await cluster.Nodes[0].GetStateAsync();
        }

        return (first!.Value, await cluster.Nodes[0].GetStateAsync());
    }

    private static Dictionary<string, DateTime> GetLastWriteTimes(string directory) => Directory
        .EnumerateFiles(directory, "*", SearchOption.AllDirectories)
        .Where(file => !Path.GetFileName(file).StartsWith("lock", StringComparison.Ordinal))
        .ToDictionary(file => file, File.GetLastWriteTimeUtc);
}
