using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// The log treats every entry that it finds at startup as durable, so it must make sure that those entries are on disk.
/// The end marker is a small file that records the last known end position of the log.
/// </summary>
public sealed class LogRestartTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string LogPath => Path.Combine(folder.Path, "node-1", "log");

    private string EndMarkerPath => Path.Combine(LogPath, "end");

    public void Dispose() => folder.Dispose();

    // After a failed write, the kernel keeps serving the data from its cache until the next boot. Only copying the
    // segment to a new file guarantees that the data reaches the disk.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reopen_CopiesTheLastSegmentUnlessTheEndMarkerCoversItsLastWrite(bool isLastWriteInEndMarker)
    {
        byte[] staleEndMarker;
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened, 1);
            staleEndMarker = File.ReadAllBytes(EndMarkerPath);
            await AppendAsync(opened, 2);
        }

        File.WriteAllBytes(EndMarkerPath, isLastWriteInEndMarker ? File.ReadAllBytes(EndMarkerPath) : staleEndMarker);
        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        using var originalSegment = new FileStream(segment, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var originalLength = originalSegment.Length;

        await using (var reopened = await LogFixture.OpenAsync(folder.Path))
        {
            reopened.Log.LastEntryIndex.Should().Be(2);
            await AppendAsync(reopened, 3);
        }

        (originalSegment.Length > originalLength).Should().Be(
            isLastWriteInEndMarker, "the original file grows only if it was not replaced with a copy");
        await using var reopenedAgain = await LogFixture.OpenAsync(folder.Path);
        (await reopenedAgain.ReadTermsAsync()).Should().Equal(1, 1, 1);
    }

    // After a snapshot has replaced all entries, the log may be one short file that holds the only record of the node's
    // vote.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Open_WithADamagedSegmentThatContainsOnlyTheVote_IsRefused(bool hasEndMarker)
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await opened.Log.UpdateTermAsync(4, resetLastVote: true);
            await opened.Log.UpdateVotedForAsync(PeerIdentity.ToMemberId(3, Guid.NewGuid()));
            await AppendAsync(opened, 1, 2 << 20);
            opened.StateMachine.RequestSnapshot();
            _ = await opened.Log.CommitAsync(1);
            await opened.Log.WaitForApplyAsync(1);
            await opened.StateMachine.PendingSnapshot;
            await opened.Log.UpdateTermAsync(4, resetLastVote: false);
        }

        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        var bytes = File.ReadAllBytes(segment);
        bytes.Length.Should().BeLessThan(200);
        bytes[^1] ^= 4;
        File.WriteAllBytes(segment, bytes);
        File.WriteAllBytes(EndMarkerPath, hasEndMarker ? File.ReadAllBytes(EndMarkerPath) : []);

        var open = () => LogFixture.OpenAsync(folder.Path);

        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(segment);
    }

    private static ValueTask AppendAsync(LogFixture opened, long index, int payloadSize = 3) => opened.Log.AppendAsync(
        new LogEntryProducer<BinaryLogEntry>([new BinaryLogEntry { Term = 1, Content = Encoding.UTF8.GetBytes("a=1".PadRight(payloadSize)) }]),
        index, skipCommitted: false);
}
