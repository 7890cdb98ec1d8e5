using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// A leader's snapshot must replace both the state and the log. If the installation fails after replacing only the
/// state, the node stops.
/// </summary>
public sealed class InstalledSnapshotTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string SnapshotDirectory => Path.Combine(folder.Path, "node-1", "snapshots");

    private string BlockingDirectoryPath => Path.Combine(SnapshotDirectory, SnapshotFile.GetFileName(9, 2));

    public void Dispose() => folder.Dispose();

    // An installation first restores the state, and then gives the snapshot file its final name. To simulate a disk
    // failure, the test creates a directory with that name, so that renaming the file fails.
    [Fact]
    public async Task Install_ThatCannotSaveTheFile_AppliesNoEntryToTheNewState()
    {
        await using var openedLog = await LogFixture.OpenAsync(folder.Path);
        await AppendAsync(openedLog, 1);
        _ = Directory.CreateDirectory(BlockingDirectoryPath);

        var install = async () => await InstallSnapshotAsync(openedLog);
        await install.Should().ThrowAsync<Exception>();
        _ = await openedLog.Log.CommitAsync(1);

        (await openedLog.Log.Failed.WaitAsync(TestWait.Timeout)).Message.Should().Contain("snapshot");
        openedLog.State.AppliedEntries.Should().BeEmpty();
        openedLog.Log.LastAppliedIndex.Should().Be(0);
    }

    [Fact]
    public async Task Install_RetriedAfterAFailure_ContinuesFromTheSnapshot()
    {
        await using var openedLog = await LogFixture.OpenAsync(folder.Path);
        _ = Directory.CreateDirectory(BlockingDirectoryPath);
        var install = async () => await InstallSnapshotAsync(openedLog);
        await install.Should().ThrowAsync<Exception>();
        Directory.GetFiles(SnapshotDirectory).Should().BeEmpty("temporary files would otherwise accumulate while the leader retries");
        Directory.Delete(BlockingDirectoryPath);

        await install();
        await AppendAsync(openedLog, 10);
        _ = await openedLog.Log.CommitAsync(10);
        await openedLog.Log.WaitForApplyAsync(10);

        openedLog.State.Values.Should().ContainKeys("a", "snapshot");
    }

    private static ValueTask AppendAsync(LogFixture openedLog, long index) => openedLog.Log.AppendAsync(
        new LogEntryProducer<BinaryLogEntry>([new BinaryLogEntry { Term = 2, Content = "a=1"u8.ToArray() }]), index, skipCommitted: false);

    private async Task InstallSnapshotAsync(LogFixture openedLog)
    {
        var state = new KeyValueState();
        state.Apply(new(9, 2, new("snapshot=1"u8.ToArray()), null));
        var path = Path.Combine(folder.Path, "received");
        SnapshotFile.Write(path, state.Capture(), 9, 2, new FreeSpaceGuard(folder.Path));
        using var receivedSnapshot = new ReceivedSnapshot(path, 2);
        await openedLog.Log.AppendAsync(receivedSnapshot, 9);
    }
}
