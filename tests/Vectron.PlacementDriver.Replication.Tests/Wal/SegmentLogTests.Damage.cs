using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>Tests damaged, missing and stray files.</summary>
public sealed partial class SegmentLogTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Open_WithAnyByteDamaged_FailsAndNamesTheFile()
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            for (var index = 1; index <= 5; index++)
            {
                await AppendAsync(opened.Log, index, [1]);
            }
        }

        var bytes = File.ReadAllBytes(LastSegmentPath);
        for (var position = 0; position < bytes.Length; position++)
        {
            bytes[position] ^= 4;
            File.WriteAllBytes(LastSegmentPath, bytes);
            await AssertOpenFailsAsync(LastSegmentPath);
            bytes[position] ^= 4;
        }

        File.WriteAllBytes(LastSegmentPath, bytes[..^1]);
        await AssertOpenFailsAsync(LastSegmentPath);
    }

    [Fact]
    public async Task Read_OfAnEntryThatWasDamagedOnDisk_MarksTheLogAsFailed()
    {
        var payload = new byte[1 << 20];
        "a=1"u8.CopyTo(payload);
        await using var opened = await LogFixture.OpenAsync(folder.Path);
        opened.State.BeforeSnapshotWrite = () => throw new IOException("snapshots are disabled so that the entries stay in the log");
        await AppendAsync(opened.Log, 1, [1, 1, 1, 1], payload);
        _ = await opened.Log.CommitAsync(4);
        await opened.Log.WaitForApplyAsync(4);
        await AppendAsync(opened.Log, 5, [1]);
        await using (var file = new FileStream(LastSegmentPath, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Position = payload.Length / 2;
            file.WriteByte(1);
        }

        await FluentActions.Awaiting(() => opened.Log.ReadAsync(new PayloadReader(), 1, 1).AsTask()).Should().ThrowAsync<IOException>();

        opened.Log.Failed.IsCompleted.Should().BeTrue("a leader that cannot read its log must stop; otherwise a lagging follower would never catch up");
        (await opened.Log.Failed).Message.Should().Be($"{LastSegmentPath} was damaged while this node was running");
    }

    [Fact]
    public async Task Open_WithDamageBeforeAValidWrite_FailsEvenIfTheEndMarkerIsEmpty()
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
            await AppendAsync(opened.Log, 2, [1]);
        }

        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);
        var bytes = File.ReadAllBytes(LastSegmentPath);
        bytes[bytes.Length / 2] ^= 4;
        File.WriteAllBytes(LastSegmentPath, bytes);

        await AssertOpenFailsAsync(LastSegmentPath);
    }

    [Theory]
    [InlineData("copy.log")]
    [InlineData("0.log")]
    [InlineData("00000000000000000000 (1).log")]
    public async Task Open_WithAStrayFile_NamesTheFileAndSucceedsOnceItIsRemoved(string name)
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
        }

        var strayPath = Path.Combine(LogPath, name);
        File.Copy(LastSegmentPath, strayPath);
        await AssertOpenFailsAsync($"{strayPath} is not a valid log file name: move it");

        File.Delete(strayPath);
        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        reopened.Log.LastEntryIndex.Should().Be(1);
    }

    [Fact]
    public async Task Open_WithNoSegments_Fails()
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
        }

        File.Delete(LastSegmentPath);

        await AssertOpenFailsAsync(LogPath);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public async Task Open_WithATruncatedSegmentAndAnEmptyEndMarker_FailsAndNamesBothFiles(int truncatedByteCount)
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1]);
            await AppendAsync(opened.Log, 2, [1]);
        }

        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);
        File.WriteAllBytes(LastSegmentPath, [.. File.ReadAllBytes(LastSegmentPath).SkipLast(truncatedByteCount)]);

        await AssertOpenFailsAsync(LastSegmentPath);
        await AssertOpenFailsAsync(Path.Combine(LogPath, "end"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Long")]
    public async Task Open_WithTheMiddleOrLastSegmentMissing_NamesTheMissingFile(int missingSegmentIndex)
    {
        await WriteThreeSegmentsAsync();
        var path = GetSegmentPaths()[missingSegmentIndex];

        File.Delete(path);

        await AssertOpenFailsAsync($"{path} is missing");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Open_WithTheFirstSegmentMissing_ReportsThatTheOldestFileIsLost()
    {
        await WriteThreeSegmentsAsync();

        File.Delete(GetSegmentPaths()[0]);

        await AssertOpenFailsAsync("has lost its oldest file");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Append_WhenAnOldSegmentCannotBeDeleted_IsAcknowledged()
    {
        await WriteThreeSegmentsAsync();
        var (oldest, second) = (GetSegmentPaths()[0], GetSegmentPaths()[1]);
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await CommitAndWaitForSnapshotAsync(opened, 3);
            File.Delete(oldest);
            _ = Directory.CreateDirectory(oldest);

            await AppendAsync(opened.Log, 4, [1]);

            opened.StateMachine.RequestSnapshot();
            await CommitAndWaitForSnapshotAsync(opened, 4);
            await AppendAsync(opened.Log, 5, [1]);
            opened.StateMachine.Snapshot!.Index.Should().Be(4);
            opened.Log.Failed.IsCompleted.Should().BeFalse();
        }

        File.Exists(second).Should().BeTrue("deleting the second segment while the oldest remains would leave a gap");
    }

    private static async Task CommitAndWaitForSnapshotAsync(LogFixture opened, long index)
    {
        _ = await opened.Log.CommitAsync(index, CancellationToken.None);
        await opened.Log.WaitForApplyAsync(index, CancellationToken.None);
        await opened.StateMachine.PendingSnapshot;
    }

    private string[] GetSegmentPaths() => [.. Directory.GetFiles(LogPath, "*.log").Order(StringComparer.Ordinal)];

    // Each segment gets one entry.
    private async Task WriteThreeSegmentsAsync()
    {
        await using var opened = await LogFixture.OpenAsync(folder.Path);
        for (var index = 1; index <= 3; index++)
        {
            var content = System.Text.Encoding.UTF8.GetBytes("key=".PadRight(index < 3 ? 16 << 20 : 5, 'x'));
            await opened.Log.AppendAsync(new DotNext.Net.Cluster.Consensus.Raft.BinaryLogEntry { Content = content, Term = 1 }, index, CancellationToken.None);
        }

        GetSegmentPaths().Should().HaveCount(3);
    }

    private async Task AssertOpenFailsAsync(string expectedFragment)
    {
        var open = () => LogFixture.OpenAsync(folder.Path);
        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(expectedFragment);
    }
}
