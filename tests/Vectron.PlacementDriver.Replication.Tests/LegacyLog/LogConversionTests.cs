using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// A node converts its legacy log to the segment format, even if earlier starts left files behind. If the disk is too
/// full, the node keeps using the legacy log.
/// </summary>
public sealed class LogConversionTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string NodePath => Path.Combine(folder.Path, "node-1");

    private string LogPath => Path.Combine(NodePath, "log");

    private string LegacyLogPath => Path.Combine(NodePath, "wal");

    public void Dispose() => folder.Dispose();

    // A sparse file simulates a log that is larger than the free space.
    [Fact]
    public async Task Open_WithoutDiskSpaceForBothLogs_PostponesTheConversion()
    {
        await CreateLegacyLogAsync();
        var largeFilePath = Path.Combine(LegacyLogPath, "large");
        using (var file = File.Create(largeFilePath))
        {
            file.SetLength(1L << 43);
        }

        await using (var unconverted = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(unconverted, 2);
            Directory.Exists(LogPath).Should().BeFalse();
        }

        File.Delete(largeFilePath);
        await AssertConvertsAsync(expectedEntryCount: 2);
    }

    // An unused segment folder is left behind if the process is killed during its first start and is then restarted
    // with the legacy log format.
    [Fact]
    public async Task Open_WithAnUnusedSegmentFolder_ConvertsTheLegacyLog()
    {
        await CreateLegacyLogAsync();
        _ = Directory.CreateDirectory(LogPath);
        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);

        await AssertConvertsAsync(expectedEntryCount: 1);
    }

    // The partial copy takes up space, so it must be deleted before the node checks whether the disk is full.
    [Fact]
    public async Task OpenDirectory_AfterAnInterruptedConversion_DeletesThePartialCopy()
    {
        await CreateLegacyLogAsync();
        var partialCopyPath = Directory.CreateDirectory(LogPath + ".tmp").FullName;
        File.WriteAllBytes(Path.Combine(partialCopyPath, "00000000000000000000.log"), new byte[100]);

        DataDirectory.Open(folder.Path, 7, 1).Dispose();

        Directory.Exists(partialCopyPath).Should().BeFalse();
        await AssertConvertsAsync(expectedEntryCount: 1);
    }

    // After the conversion, marker.json has a newer version, which the first release refuses to read. Otherwise that
    // release would report the legacy log's files as lost and advise the operator to empty the directory.
    [Fact]
    public async Task Open_WithAConvertedLog_WritesAMarkerThatTheFirstReleaseRefuses()
    {
        await CreateLegacyLogAsync();
        var readAsFirstRelease = () => ChecksummedFile.Read(
            Path.Combine(NodePath, "marker.json"), "vectron-marker", maxVersion: 1, StorageJson.Default.DirectoryMarker);
        readAsFirstRelease().Should().Be(new DirectoryMarker(HasMembers: false));
        File.ReadAllText(Path.Combine(NodePath, "marker.json")).Should().EndWith("""{"has_members":false}""");

        await AssertConvertsAsync(expectedEntryCount: 1);

        readAsFirstRelease.Should().Throw<DataDirectoryException>().WithMessage("*run the newer program");
        await AssertConvertsAsync(expectedEntryCount: 1);
    }

    // The only entry is already in the snapshot, so it is not copied. The converted log is a single frame that holds
    // the node's vote. The test damages that frame and empties the file that records where the log ends. The node must
    // not mistake the result for a new log: the snapshot proves that the frame was written.
    [Fact]
    public async Task Open_ConvertedLogHasNoEntriesAndIsDamaged_IsRefused()
    {
        await CreateLegacyLogAsync(hasSnapshot: true);
        await AssertConvertsAsync(expectedEntryCount: 1);
        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        var bytes = File.ReadAllBytes(segment);
        bytes[^1] ^= 4;
        File.WriteAllBytes(segment, bytes);
        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);

        var open = () => LogFixture.OpenAsync(folder.Path);

        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(segment);
    }

    // Each frame costs a synchronous write, and the node does not serve during the conversion.
    [Fact]
    [Trait("Category", "Long")]
    public async Task Open_WithManySmallAndSomeLargeEntries_WritesFewFrames()
    {
        const int EntryCount = 3000;
        await CreateLegacyLogAsync();
        await using (var legacyLog = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First))
        {
            var entries = Enumerable.Range(2, EntryCount - 1).Select(index => new BinaryLogEntry
            {
                Term = 1 + (index / 1000),
                Content = Encoding.UTF8.GetBytes($"{index}=1".PadRight(index % 100 == 0 ? 1 << 20 : 1)),
            });
            foreach (var chunk in entries.Chunk(500))
            {
                await legacyLog.Log.AppendAsync(new LogEntryProducer<BinaryLogEntry>(chunk), legacyLog.Log.LastEntryIndex + 1, skipCommitted: false);
            }
        }

        await AssertConvertsAsync(EntryCount);

        var segments = Directory.GetFiles(LogPath, "*.log");
        segments.Should().HaveCountGreaterThan(1);
        segments.Sum(CountFrames).Should().BeLessThan(45);
        await using var opened = await LogFixture.OpenAsync(folder.Path);
        (await opened.ReadTermsAsync()).Should().Equal(Enumerable.Range(1, EntryCount).Select(index => 1L + (index / 1000)));
        _ = await opened.Log.CommitAsync(EntryCount);
        await opened.Log.WaitForApplyAsync(EntryCount);
        opened.State.Values.Should().HaveCount(EntryCount).And.ContainKey($"{EntryCount}");
    }

    private static int CountFrames(string path)
    {
        var (bytes, segmentStart, count) = (File.ReadAllBytes(path), long.Parse(Path.GetFileNameWithoutExtension(path)), 0);
        for (var offset = 0; offset < bytes.Length; count++)
        {
            offset += LogFrame.GetValidFrameSize(bytes.AsSpan(offset), segmentStart + offset);
        }

        return count;
    }

    private static async Task AppendAsync(LogFixture opened, long expectedIndex) =>
        (await opened.Log.AppendAsync(new BinaryLogEntry { Term = 1, Content = "a=1"u8.ToArray() })).Should().Be(expectedIndex);

    private async Task CreateLegacyLogAsync(bool hasSnapshot = false)
    {
        await using var legacyLog = await LogFixture.OpenAsync(folder.Path, FeatureLevels.First);
        await legacyLog.Log.UpdateTermAsync(1, resetLastVote: true);
        await AppendAsync(legacyLog, 1);
        if (hasSnapshot)
        {
            legacyLog.StateMachine.RequestSnapshot();
        }

        _ = await legacyLog.Log.CommitAsync(1);
        await legacyLog.Log.WaitForApplyAsync(1);
        await legacyLog.StateMachine.PendingSnapshot;
    }

    private async Task AssertConvertsAsync(int expectedEntryCount)
    {
        await using var converted = await LogFixture.OpenAsync(folder.Path);
        (await converted.ReadTermsAsync()).Should().HaveCount(expectedEntryCount);
        Directory.Exists(LogPath).Should().BeTrue();
        Directory.Exists(LegacyLogPath).Should().BeFalse();
    }
}
