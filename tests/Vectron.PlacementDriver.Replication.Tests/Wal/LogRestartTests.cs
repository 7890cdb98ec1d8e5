using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// Entries that are found at startup count as durable, so the log must make sure that they are on disk.
/// </summary>
public sealed class LogRestartTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string LogPath => Path.Combine(folder.Path, "node-1", "log");

    private string EndPath => Path.Combine(LogPath, "end");

    public void Dispose() => folder.Dispose();

    // After a failed write, the kernel keeps serving the data from its cache until the next boot. Only writing a new
    // file makes sure that it reaches the disk.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reopen_CopiesTheLastSegmentUnlessItsLastWriteIsConfirmed(bool isLastWriteConfirmed)
    {
        byte[] before;
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(opened, 1);
            before = File.ReadAllBytes(EndPath);
            await AppendAsync(opened, 2);
        }

        File.WriteAllBytes(EndPath, isLastWriteConfirmed ? File.ReadAllBytes(EndPath) : before);
        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        using var old = new FileStream(segment, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var length = old.Length;

        await using (var reopened = await OpenedLog.OpenAsync(folder.Path))
        {
            reopened.Log.LastEntryIndex.Should().Be(2);
            await AppendAsync(reopened, 3);
        }

        (old.Length > length).Should().Be(isLastWriteConfirmed);
        await using var third = await OpenedLog.OpenAsync(folder.Path);
        (await third.ReadTermsAsync()).Should().Equal(1, 1, 1);
    }

    // After a snapshot has replaced all entries, the log may be one short file that holds the only record of the node's
    // vote.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Open_WithDamageInAFileThatHasOnlyTheVote_IsRefused(bool isEndKnown)
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await opened.Log.UpdateTermAsync(4, resetLastVote: true);
            await opened.Log.UpdateVotedForAsync(PeerIdentity.ToMemberId(3, Guid.NewGuid()));
            await AppendAsync(opened, 1, 2 << 20);
            opened.Machine.RequestSnapshot();
            _ = await opened.Log.CommitAsync(1);
            await opened.Log.WaitForApplyAsync(1);
            await opened.Machine.Snapshotting;
            await opened.Log.UpdateTermAsync(4, resetLastVote: false);
        }

        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        var bytes = File.ReadAllBytes(segment);
        bytes.Length.Should().BeLessThan(200);
        bytes[^1] ^= 4;
        File.WriteAllBytes(segment, bytes);
        File.WriteAllBytes(EndPath, isEndKnown ? File.ReadAllBytes(EndPath) : []);

        var open = () => OpenedLog.OpenAsync(folder.Path);

        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(segment);
    }

    private static ValueTask AppendAsync(OpenedLog opened, long index, int size = 3) => opened.Log.AppendAsync(
        new LogEntryProducer<BinaryLogEntry>([new BinaryLogEntry { Term = 1, Content = Encoding.UTF8.GetBytes("a=1".PadRight(size)) }]),
        index, skipCommitted: false);
}
