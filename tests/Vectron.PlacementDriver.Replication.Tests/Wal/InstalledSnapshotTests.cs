using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// A leader's snapshot must replace both the state and the log. If it replaces only the state, the node stops.
/// </summary>
public sealed class InstalledSnapshotTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SnapshotPath => Path.Combine(folder.Path, "node-1", "snapshots");

    private string Obstacle => Path.Combine(SnapshotPath, SnapshotFile.NameOf(9, 2));

    public void Dispose() => folder.Dispose();

    // The state is restored before the file is renamed. A folder with the target name makes the rename fail, like a
    // broken disk.
    [Fact]
    public async Task Install_ThatCannotSaveTheFile_AppliesNoEntryToTheNewState()
    {
        await using var opened = await OpenedLog.OpenAsync(folder.Path);
        await AppendAsync(opened, 1);
        _ = Directory.CreateDirectory(Obstacle);

        var install = async () => await InstallAsync(opened);
        await install.Should().ThrowAsync<Exception>();
        _ = await opened.Log.CommitAsync(1);

        (await opened.Log.Failed.WaitAsync(Until.Limit)).Message.Should().Contain("snapshot");
        opened.State.Applied.Should().BeEmpty();
        opened.Log.LastAppliedIndex.Should().Be(0);
    }

    [Fact]
    public async Task Install_RetriedAfterAFailure_ContinuesFromTheSnapshot()
    {
        await using var opened = await OpenedLog.OpenAsync(folder.Path);
        _ = Directory.CreateDirectory(Obstacle);
        var install = async () => await InstallAsync(opened);
        await install.Should().ThrowAsync<Exception>();
        Directory.GetFiles(SnapshotPath).Should().BeEmpty("leftovers would pile up while the leader retries");
        Directory.Delete(Obstacle);

        await install();
        await AppendAsync(opened, 10);
        _ = await opened.Log.CommitAsync(10);
        await opened.Log.WaitForApplyAsync(10);

        opened.State.Values.Should().ContainKeys("a", "snapshot");
    }

    private static ValueTask AppendAsync(OpenedLog opened, long index) => opened.Log.AppendAsync(
        new LogEntryProducer<BinaryLogEntry>([new BinaryLogEntry { Term = 2, Content = "a=1"u8.ToArray() }]), index, skipCommitted: false);

    private async Task InstallAsync(OpenedLog opened)
    {
        var state = new KeyValueState();
        state.Apply(new(9, 2, new("snapshot=1"u8.ToArray()), null));
        var path = Path.Combine(folder.Path, "received");
        SnapshotFile.Write(path, state.Capture(), 9, 2, new FreeSpace(folder.Path));
        using var received = new ReceivedSnapshot(path, 2);
        await opened.Log.AppendAsync(received, 9);
    }
}
