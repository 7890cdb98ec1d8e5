using System.Text;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.LegacyLog;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Wal;

namespace Vectron.PlacementDriver.Replication.Tests.LegacyLog;

/// <summary>
/// A node converts its legacy log to the segment format, even if earlier starts left files behind. If the disk is too
/// full, the node refuses to start.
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
    public async Task Open_WithoutDiskSpaceForBothLogs_IsRefusedAndChangesNothing()
    {
        await CreateLegacyLogAsync();
        var largeFilePath = Path.Combine(LegacyLogPath, "large");
        using (var file = File.Create(largeFilePath))
        {
            file.SetLength(1L << 43);
        }

        var open = () => LogFixture.OpenAsync(folder.Path);

        await open.Should().ThrowAsync<DataDirectoryException>().WithMessage("*must be converted*free that space*");
        Directory.Exists(LogPath).Should().BeFalse();
        File.Delete(largeFilePath);
        await AssertConvertsAsync(expectedEntryCount: 1);
    }

    [Fact]
    public async Task Open_KeepsTheEntriesTheCommitIndexAndTheVote()
    {
        var candidate = PeerIdentity.ToMemberId(3, Guid.NewGuid());
        await LegacyDirectory.WriteAsync(folder.Path, CreateEntries(1, 1, 2), commitIndex: 2, vote: candidate);

        await using (var converted = await LogFixture.OpenAsync(folder.Path))
        {
            (await converted.ReadTermsAsync()).Should().Equal(1, 1, 2);
            converted.Log.LastAppliedIndex.Should().Be(2);
            converted.Log.Term.Should().Be(2);
            converted.Log.IsVotedFor(PeerIdentity.ToMemberId(2, Guid.NewGuid())).Should().BeFalse();
            _ = await converted.Log.AppendAsync(CreateEntries(3)[0]);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 1, 2, 3);
    }

    // The new leader's entries 2 and 3 were written, but the log's new end was not.
    [Fact]
    public async Task Open_AfterAPowerFailureDuringAReplacement_DoesNotRestoreReplacedEntries()
    {
        await LegacyDirectory.WriteAsync(folder.Path, CreateEntries(1, 2, 2, 1, 1), commitIndex: 1);
        var seal = new LogSealRecord(3, LastIndex: 1, CommitIndex: 1, Term: 1, Vote: default, IsReplacing: true);
        LegacyDirectory.WriteSeal(Path.Combine(NodePath, "log.seal"), seal, seal);

        await AssertConvertsAsync(expectedEntryCount: 1);
    }

    // Without the zeros, the result would depend on what the memory held before.
    [Theory]
    [InlineData("metadata", 128)]
    [InlineData("data", 3)]
    [Trait("Subject", "Consensus")]
    public async Task Open_WithATruncatedPage_IsRefused(string pageFolder, int keptBytes)
    {
        await LegacyDirectory.WriteAsync(folder.Path, CreateEntries(1, 1, 1));
        var pagePath = Path.Combine(LegacyLogPath, pageFolder, "0");
        var page = File.ReadAllBytes(pagePath);
        File.WriteAllBytes(pagePath, page[..keptBytes]);

        var open = () => LogFixture.OpenAsync(folder.Path);

        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(LegacyLogPath);
        page.AsSpan(keptBytes).Clear();
        File.ReadAllBytes(pagePath).AsSpan().SequenceEqual(page).Should().BeTrue("the lost bytes must read as zeros");
    }

    [Theory]
    [InlineData("metadata")]
    [InlineData("data")]
    public async Task Open_WithAPageThatLacksOnlyItsUnusedEnd_KeepsEveryEntry(string pageFolder)
    {
        await LegacyDirectory.WriteAsync(folder.Path, CreateEntries(1, 1, 1));
        var pagePath = Path.Combine(LegacyLogPath, pageFolder, "0");
        File.WriteAllBytes(pagePath, File.ReadAllBytes(pagePath)[..1024]);

        await AssertConvertsAsync(expectedEntryCount: 3);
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
        var entries = Enumerable.Range(1, EntryCount).Select(index => new BinaryLogEntry
        {
            Term = 1 + (index / 1000),
            Content = Encoding.UTF8.GetBytes($"{index}=1".PadRight(index % 100 == 0 ? 1 << 20 : 1)),
        });
        await LegacyDirectory.WriteAsync(folder.Path, [.. entries], commitIndex: 1);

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

    private static BinaryLogEntry[] CreateEntries(params long[] terms) =>
        [.. terms.Select(term => new BinaryLogEntry { Term = term, Content = "a=1"u8.ToArray() })];

    private Task CreateLegacyLogAsync(bool hasSnapshot = false) =>
        LegacyDirectory.WriteAsync(folder.Path, CreateEntries(1), snapshotIndex: hasSnapshot ? 1 : 0);

    private async Task AssertConvertsAsync(int expectedEntryCount)
    {
        await using var converted = await LogFixture.OpenAsync(folder.Path);
        (await converted.ReadTermsAsync()).Should().HaveCount(expectedEntryCount);
        Directory.Exists(LogPath).Should().BeTrue();
        Directory.Exists(LegacyLogPath).Should().BeFalse();
    }
}
