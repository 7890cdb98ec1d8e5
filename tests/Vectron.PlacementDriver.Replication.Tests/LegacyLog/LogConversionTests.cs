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
/// A node converts its old log regardless of leftovers from earlier starts. If the disk is too full, the node keeps
/// using the old log.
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
    public async Task Open_WithoutRoomForBothLogs_PostponesTheConversion()
    {
        await MakeLegacyLogAsync();
        var large = Path.Combine(LegacyLogPath, "large");
        using (var file = File.Create(large))
        {
            file.SetLength(1L << 43);
        }

        await using (var unconverted = await OpenedLog.OpenAsync(folder.Path))
        {
            await AppendAsync(unconverted, 2);
            Directory.Exists(LogPath).Should().BeFalse();
        }

        File.Delete(large);
        await AssertConvertsAsync(entries: 2);
    }

    // The process was killed during its first start, and the next start was configured to use the first release's
    // format.
    [Fact]
    public async Task Open_WithAnUnusedSegmentFolder_Converts()
    {
        await MakeLegacyLogAsync();
        _ = Directory.CreateDirectory(LogPath);
        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);

        await AssertConvertsAsync(entries: 1);
    }

    // The cleanup must happen before the node checks whether the disk is full.
    [Fact]
    public async Task OpenDirectory_AfterAnInterruptedConversion_DeletesThePartialCopy()
    {
        await MakeLegacyLogAsync();
        var unfinished = Directory.CreateDirectory(LogPath + ".tmp").FullName;
        File.WriteAllBytes(Path.Combine(unfinished, "00000000000000000000.log"), new byte[100]);

        DataDirectory.Open(folder.Path, 7, 1).Dispose();

        Directory.Exists(unfinished).Should().BeFalse();
        await AssertConvertsAsync(entries: 1);
    }

    // Otherwise the first release would report the old log's files as lost, and advise emptying the directory.
    [Fact]
    public async Task Open_WithAConvertedLog_WritesAMarkerThatTheFirstReleaseRefuses()
    {
        await MakeLegacyLogAsync();
        var readAsFirstRelease = () => CheckedFile.Read(
            Path.Combine(NodePath, "marker.json"), "vectron-marker", version: 1, StorageJson.Default.DirectoryMarker);
        readAsFirstRelease().Should().Be(new DirectoryMarker(HasMembers: false));
        File.ReadAllText(Path.Combine(NodePath, "marker.json")).Should().EndWith("""{"has_members":false}""");

        await AssertConvertsAsync(entries: 1);

        readAsFirstRelease.Should().Throw<DataDirectoryException>().WithMessage("*run the newer program");
        await AssertConvertsAsync(entries: 1);
    }

    // Without entries, the converted log is a single frame that holds the node's vote. Only the snapshot shows that
    // this frame must exist.
    [Fact]
    public async Task Open_WithDamageInAConvertedLogWithoutEntries_IsRefused()
    {
        await MakeLegacyLogAsync(hasSnapshot: true);
        await AssertConvertsAsync(entries: 1);
        var segment = Directory.GetFiles(LogPath, "*.log").Single();
        var bytes = File.ReadAllBytes(segment);
        bytes[^1] ^= 4;
        File.WriteAllBytes(segment, bytes);
        File.WriteAllBytes(Path.Combine(LogPath, "end"), []);

        var open = () => OpenedLog.OpenAsync(folder.Path);

        (await open.Should().ThrowAsync<DataDirectoryException>()).Which.Message.Should().Contain(segment);
    }

    // Each frame costs a synchronous write, and the node does not serve during the conversion.
    [Fact]
    public async Task Open_WithManySmallEntriesAndSomeLarge_WritesFewFrames()
    {
        const int Count = 3000;
        await MakeLegacyLogAsync();
        await using (var first = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First))
        {
            var entries = Enumerable.Range(2, Count - 1).Select(index => new BinaryLogEntry
            {
                Term = 1 + (index / 1000),
                Content = Encoding.UTF8.GetBytes($"{index}=1".PadRight(index % 100 == 0 ? 1 << 20 : 1)),
            });
            foreach (var chunk in entries.Chunk(500))
            {
                await first.Log.AppendAsync(new LogEntryProducer<BinaryLogEntry>(chunk), first.Log.LastEntryIndex + 1, skipCommitted: false);
            }
        }

        await AssertConvertsAsync(Count);

        var segments = Directory.GetFiles(LogPath, "*.log");
        segments.Should().HaveCountGreaterThan(1);
        segments.Sum(CountFrames).Should().BeLessThan(45);
        await using var opened = await OpenedLog.OpenAsync(folder.Path);
        (await opened.ReadTermsAsync()).Should().Equal(Enumerable.Range(1, Count).Select(index => 1L + (index / 1000)));
        _ = await opened.Log.CommitAsync(Count);
        await opened.Log.WaitForApplyAsync(Count);
        opened.State.Values.Should().HaveCount(Count).And.ContainKey($"{Count}");
    }

    private static int CountFrames(string path)
    {
        var (bytes, position, count) = (File.ReadAllBytes(path), long.Parse(Path.GetFileNameWithoutExtension(path)), 0);
        for (var read = 0; read < bytes.Length; count++)
        {
            read += LogFrame.SizeOf(bytes.AsSpan(read), position + read);
        }

        return count;
    }

    private static async Task AppendAsync(OpenedLog opened, long index) =>
        (await opened.Log.AppendAsync(new BinaryLogEntry { Term = 1, Content = "a=1"u8.ToArray() })).Should().Be(index);

    private async Task MakeLegacyLogAsync(bool hasSnapshot = false)
    {
        await using var first = await OpenedLog.OpenAsync(folder.Path, FeatureLevels.First);
        await first.Log.UpdateTermAsync(1, resetLastVote: true);
        await AppendAsync(first, 1);
        if (hasSnapshot)
        {
            first.Machine.RequestSnapshot();
        }

        _ = await first.Log.CommitAsync(1);
        await first.Log.WaitForApplyAsync(1);
        await first.Machine.Snapshotting;
    }

    private async Task AssertConvertsAsync(int entries)
    {
        await using var converted = await OpenedLog.OpenAsync(folder.Path);
        (await converted.ReadTermsAsync()).Should().HaveCount(entries);
        Directory.Exists(LogPath).Should().BeTrue();
        Directory.Exists(LegacyLogPath).Should().BeFalse();
    }
}
