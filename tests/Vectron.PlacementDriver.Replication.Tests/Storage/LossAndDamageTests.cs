using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.LegacyLog;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Storage;

/// <summary>A node refuses to start if a file is missing or damaged, and names that file.</summary>
[Trait("Subject", "Consensus")]
public sealed class LossAndDamageTests
{
    [Theory]
    [InlineData("identity.json")]
    [InlineData("marker.json")]
    [InlineData("members.json")]
    public async Task Start_WithAMissingFile_ThrowsNamingTheFile(string file)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await node.StopAsync();
        File.Delete(Path.Combine(node.Folder, file));

        (await GetStartErrorAsync(node)).Should().ContainAll(Path.Combine(node.Folder, file), "empty");
    }

    [Theory]
    [InlineData("marker.json")]
    [InlineData("wal/checkpoint")]
    [InlineData("wal/state")]
    [InlineData("log.seal")]
    public async Task Start_WithAMissingFileOfTheLegacyLog_ThrowsNamingTheFile(string file)
    {
        await using var cluster = await CreateWithLegacyLogAsync();
        var node = cluster.Nodes[0];
        File.Delete(Path.Combine(node.Folder, file));

        // The error either advises the operator to empty the directory, or warns that the log would start empty.
        (await GetStartErrorAsync(node)).Should().ContainAll(Path.Combine(node.Folder, file), "empty");
    }

    [Theory]
    [InlineData("identity.json")]
    [InlineData("marker.json")]
    [InlineData("members.json")]
    public async Task Start_WithADamagedFile_ThrowsNamingTheFile(string file)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await node.StopAsync();
        var path = Path.Combine(node.Folder, file);
        foreach (var position in new[] { 0, 20, (int)new FileInfo(path).Length - 2 })
        {
            FlipBit(path, position);
            (await GetStartErrorAsync(node)).Should().ContainAll(path, "damaged");
            FlipBit(path, position);
        }

        File.WriteAllBytes(path, []);
        (await GetStartErrorAsync(node)).Should().ContainAll(path, "damaged");
    }

    [Theory]
    [InlineData("wal/checkpoint")]
    [InlineData("wal/state")]
    public async Task Start_WithATruncatedLogFile_ThrowsNamingTheFile(string file)
    {
        await using var cluster = await CreateWithLegacyLogAsync();
        var node = cluster.Nodes[0];
        var path = Path.Combine(node.Folder, file);
        File.WriteAllBytes(path, File.ReadAllBytes(path)[..^1]);

        (await GetStartErrorAsync(node)).Should().ContainAll(path, "damaged");
    }

    [Theory]
    [InlineData("wal/checkpoint")]
    [InlineData("wal/state")]
    public async Task Start_AfterACrashWhileCreatingTheLog_RecreatesTheLog(string file)
    {
        await using var cluster = new TestCluster(1);
        var node = cluster.Nodes[0];
        _ = Directory.CreateDirectory(Path.Combine(node.Folder, "wal"));
        File.WriteAllBytes(Path.Combine(node.Folder, file), []);

        await node.StartAsync();
        await cluster.WaitForLeaderAsync();

        await cluster.PutKeysAsync(1);
        node.State.Values.Should().HaveCount(1);
    }

    [Fact]
    public async Task Start_WithAFileInPlaceOfTheLogFolder_ThrowsNamingTheFile()
    {
        await using var cluster = new TestCluster(1);
        var node = cluster.Nodes[0];
        _ = Directory.CreateDirectory(node.Folder);
        File.WriteAllText(Path.Combine(node.Folder, "log"), "not a folder");

        var act = () => RaftNode.Open(node.Options, node.State, node.Log, node.Time);

        act.Should().Throw<DataDirectoryException>().Which.Message.Should().Contain(Path.Combine(node.Folder, "log"));
    }

    [Theory]
    [InlineData(typeof(OutOfMemoryException), "out of memory. No damage was found")]
    [InlineData(typeof(KeyNotFoundException), "No damage was found")]
    [InlineData(typeof(InvalidDataException), "the log is damaged")]
    public async Task Start_WhenAnEntryCannotBeApplied_BlamesTheLogOnlyForItsBytes(Type failure, string words)
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await cluster.PutKeysAsync(3);
        var node = cluster.Nodes[0];
        await node.StopAsync();
        node.State.OnApplied = _ => throw (Exception)Activator.CreateInstance(failure)!;

        var error = await GetStartErrorAsync(node);

        error.Should().Contain(words);
        error.Contains("empty the directory", StringComparison.Ordinal)
            .Should().Be(failure == typeof(InvalidDataException));
    }

    [Fact]
    public async Task Start_WithADamagedLogEntry_ThrowsAndAppliesNothing()
    {
        await using var cluster = await CreateWithLegacyLogAsync();
        var node = cluster.Nodes[0];
        var pagePath = Directory.EnumerateFiles(Path.Combine(node.Folder, "wal", "data")).Single();
        var text = "key1=1"u8;
        FlipBit(pagePath, File.ReadAllBytes(pagePath).AsSpan().IndexOf(text));

        (await GetStartErrorAsync(node)).Should().Contain("the log is damaged");
        node.State.Values.Should().BeEmpty();
    }

    [Fact]
    public async Task Start_WithADamagedSnapshot_ThrowsNamingTheFile()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = 5 });
        await cluster.PutKeysAsync(20);
        var node = cluster.Nodes[0];
        await TestWait.UntilAsync(() => node.Raft.SnapshotIndex > 0);
        await node.StopAsync();
        var path = Directory.EnumerateFiles(Path.Combine(node.Folder, "snapshots")).Order(StringComparer.Ordinal).Last();
        foreach (var position in new[] { 0, 30, 90, (int)new FileInfo(path).Length - 1 })
        {
            FlipBit(path, position);
            (await GetStartErrorAsync(node)).Should().ContainAll(path, "damaged");
            FlipBit(path, position);
        }
    }

    [Fact]
    public async Task Start_AfterAMissingFileIsRestored_Succeeds()
    {
        await using var cluster = await CreateWithLegacyLogAsync();
        var node = cluster.Nodes[0];
        var path = Path.Combine(node.Folder, "wal", "state");
        var content = File.ReadAllBytes(path);
        File.Delete(path);
        _ = await GetStartErrorAsync(node);

        File.WriteAllBytes(path, content);
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();

        node.State.Values.Should().HaveCount(3);
    }

    // The first release's log has more files than the current format, so more files can go missing.
    private static async Task<TestCluster> CreateWithLegacyLogAsync()
    {
        var cluster = new TestCluster(1);
        await LegacyDirectory.WriteAsync(cluster.Nodes[0].Options.DataDirectory, LegacyDirectory.CreateEntries(3));
        return cluster;
    }

    private static async Task<string> GetStartErrorAsync(TestNode node)
    {
        var act = node.StartAsync;
        return (await act.Should().ThrowAsync<DataDirectoryException>()).Which.Message;
    }

    private static void FlipBit(string path, int position)
    {
        var bytes = File.ReadAllBytes(path);
        bytes[position] ^= 1;
        File.WriteAllBytes(path, bytes);
    }
}
