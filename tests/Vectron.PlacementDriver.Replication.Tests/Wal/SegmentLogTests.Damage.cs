using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>Tests damaged, missing and stray files.</summary>
public sealed partial class SegmentLogTests
{
    [Fact]
    public async Task Open_WithDamageAnywhere_IsRefusedNamingTheFile()
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            for (var index = 1; index <= 5; index++)
            {
                await AppendAsync(opened.Log, index, [1]);
            }
        }

        var bytes = File.ReadAllBytes(LastSegment);
        for (var position = 0; position < bytes.Length; position++)
        {
            bytes[position] ^= 4;
            File.WriteAllBytes(LastSegment, bytes);
            await AssertOpenFailsAsync(LastSegment);
            bytes[position] ^= 4;
        }

        File.WriteAllBytes(LastSegment, bytes[..^1]);
        await AssertOpenFailsAsync(LastSegment);
    }

    [Fact]
    public async Task Read_OfAnEntryThatWasDamagedOnDisk_FailsTheLog()
    {
        var payload = new byte[1 << 20];
        "a=1"u8.CopyTo(payload);
        await using var opened = await OpenedLog.OpenAsync(folder.Path);
        opened.State.BeforeWrite = () => throw new IOException("no snapshot may replace the entries");
        await AppendAsync(opened.Log, 1, [1, 1, 1, 1], payload);
        _ = await opened.Log.CommitAsync(4);
        await opened.Log.WaitForApplyAsync(4);
        await AppendAsync(opened.Log, 5, [1]);
        await using (var file = new FileStream(LastSegment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Position = payload.Length / 2;
            file.WriteByte(1);
        }

        await FluentActions.Awaiting(() => opened.Log.ReadAsync(new PayloadReader(), 1, 1).AsTask()).Should().ThrowAsync<IOException>();

        opened.Log.Failed.IsCompleted.Should().BeTrue("a leader that cannot read its log must stop, or a lagging follower never catches up");
        (await opened.Log.Failed).Message.Should().Be($"{LastSegment} was damaged while this node was running");
    }

    [Fact]
    public async Task Open_WithDamageBeforeAValidWrite_IsRefusedEvenIfTheEndIsUnknown()
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
            await AppendAsync(opened.Log, 2, [1]);
        }

        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);
        var bytes = File.ReadAllBytes(LastSegment);
        bytes[bytes.Length / 2] ^= 4;
        File.WriteAllBytes(LastSegment, bytes);

        await AssertOpenFailsAsync(LastSegment);
    }

    [Theory]
    [InlineData("copy.log")]
    [InlineData("0.log")]
    [InlineData("00000000000000000000 (1).log")]
    public async Task Open_WithAStrayFile_NamesTheFileAndSucceedsOnceItIsRemoved(string name)
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
        }

        var stray = Path.Combine(LogPath, name);
        File.Copy(LastSegment, stray);
        await AssertOpenFailsAsync($"{stray} is not a valid log file name: move it");

        File.Delete(stray);
        await using var reopened = await OpenedLog.OpenAsync(folder.Path);
        reopened.Log.LastEntryIndex.Should().Be(1);
    }

    [Fact]
    public async Task Open_WithoutASegment_IsRefused()
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
        }

        File.Delete(LastSegment);

        await AssertOpenFailsAsync(LogPath);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public async Task Open_WithACutSegmentAndAnUnknownEnd_IsRefusedNamingBothFiles(int cutBytes)
    {
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
            await AppendAsync(opened.Log, 2, [1]);
        }

        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);
        File.WriteAllBytes(LastSegment, [.. File.ReadAllBytes(LastSegment).SkipLast(cutBytes)]);

        await AssertOpenFailsAsync(LastSegment);
        await AssertOpenFailsAsync(Path.Combine(LogPath, "end"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Open_WithoutALaterSegment_NamesTheFileThatIsMissing(int lost)
    {
        await WriteThreeSegmentsAsync();
        var path = Segments()[lost];

        File.Delete(path);

        await AssertOpenFailsAsync($"{path} is missing");
    }

    [Fact]
    public async Task Open_WithoutTheFirstSegment_SaysThatTheOldestFileIsLost()
    {
        await WriteThreeSegmentsAsync();

        File.Delete(Segments()[0]);

        await AssertOpenFailsAsync("has lost its oldest file");
    }

    [Fact]
    public async Task Append_WhenAnOldSegmentCannotBeDeleted_IsAcknowledged()
    {
        await WriteThreeSegmentsAsync();
        var (oldest, second) = (Segments()[0], Segments()[1]);
        await using (var opened = await OpenedLog.OpenAsync(folder.Path))
        {
            await ApplyAsync(opened, 3);
            File.Delete(oldest);
            _ = Directory.CreateDirectory(oldest);

            await AppendAsync(opened.Log, 4, [1]);

            opened.Machine.RequestSnapshot();
            await ApplyAsync(opened, 4);
            await AppendAsync(opened.Log, 5, [1]);
            opened.Machine.Snapshot!.Index.Should().Be(4);
            opened.Log.Failed.IsCompleted.Should().BeFalse();
        }

        File.Exists(second).Should().BeTrue("deleting the segment would leave a gap");
    }

    private static async Task ApplyAsync(OpenedLog opened, long index)
    {
        _ = await opened.Log.CommitAsync(index, CancellationToken.None);
        await opened.Log.WaitForApplyAsync(index, CancellationToken.None);
        await opened.Machine.Snapshotting;
    }

    private string[] Segments() => [.. Directory.GetFiles(LogPath, "*.log").Order(StringComparer.Ordinal)];

    // Each segment gets one entry.
    private async Task WriteThreeSegmentsAsync()
    {
        await using var opened = await OpenedLog.OpenAsync(folder.Path);
        for (var index = 1; index <= 3; index++)
        {
            var content = System.Text.Encoding.UTF8.GetBytes("key=".PadRight(index < 3 ? 16 << 20 : 5, 'x'));
            await opened.Log.AppendAsync(new DotNext.Net.Cluster.Consensus.Raft.BinaryLogEntry { Content = content, Term = 1 }, index, CancellationToken.None);
        }

        Segments().Should().HaveCount(3);
    }

    private async Task AssertOpenFailsAsync(string path)
    {
        var open = () => OpenedLog.OpenAsync(folder.Path);
        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(path);
    }
}
