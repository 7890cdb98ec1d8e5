using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Stopping;

/// <summary>Tests files that are deleted after the stop signal.</summary>
public sealed class DeletedDirectoryTests
{
    [Fact]
    public async Task Stop_AfterTheDirectoryWasDeleted_LeavesItDeletedAndLogsThat()
    {
        using var folder = new TestFolder();
        var data = Path.Combine(folder.Path, "data");
        await using var node = HostNode.CreateThree(data)[0];
        await node.StartAsync();

        node.Host.BeginStop(TimeSpan.Zero);
        Directory.Delete(data, recursive: true);
        await node.Host.StopAsync(CancellationToken.None);
        await node.DisposeAsync();

        Directory.Exists(data).Should().BeFalse();
        node.Log.Lines.Should().ContainSingle(line => line.StartsWith("Warning 2116", StringComparison.Ordinal));
        node.Host.Failure.IsCompleted.Should().BeFalse();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task LastCheck_DuringADeletion_RestoresOnlyIfTheIdentityRemains(bool keepsIdentity)
    {
        var time = new FakeTimeProvider();
        await using var cluster = new TestCluster(1);
        var node = cluster.Nodes[0];
        node.Time = time;
        await node.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();
        var directory = node.Raft.Directory;
        using var stop = new CancellationTokenSource();
        var monitor = node.Raft.Files.RunAsync(() => true, addNotice: null, stop.Token);

        directory.BeginStop();
        Array.ForEach(Directory.GetFiles(directory.LogPath), File.Delete);
        await stop.CancelAsync();
        if (!keepsIdentity)
        {
            File.Delete(Path.Combine(node.Folder, "identity.json"));
        }

        await TestWait.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return monitor.IsCompleted;
        });
        await monitor;
        Directory.EnumerateFiles(directory.LogPath).Any().Should().Be(keepsIdentity);
    }

    [Fact]
    public async Task Node_AfterTheStopSignal_CreatesNoFolder()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0].Raft;
        node.Directory.BeginStop();
        Directory.Delete(node.Directory.LogPath, recursive: true);

        (await node.Files.RestoreIfLostAsync(isTrusted: true, addNotice: null)).Should().BeFalse();
        _ = Assert.Throws<IOException>(() => DataDirectoryBackups.Create(node.Directory, node.Snapshots, 1));

        Directory.GetDirectories(node.Directory.Path).Should().Equal(node.Directory.SnapshotPath);
    }
}
