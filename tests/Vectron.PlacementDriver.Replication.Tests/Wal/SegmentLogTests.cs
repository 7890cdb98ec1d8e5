using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>The log keeps acknowledged entries even after a crash, and refuses to open damaged files.</summary>
public sealed partial class SegmentLogTests : IDisposable
{
    private readonly TestFolder folder = new();

    private string LogPath => Path.Combine(folder.Path, "node-1", "log");

    private string LastSegmentPath => Directory.EnumerateFiles(LogPath, "*.log").Max()!;

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Reopen_RestoresEntriesTermAndVote()
    {
        var candidate = PeerIdentity.ToMemberId(3, Guid.NewGuid());
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await opened.Log.UpdateTermAsync(4, resetLastVote: true);
            await opened.Log.UpdateVotedForAsync(candidate);
            await AppendAsync(opened.Log, 1, [1, 1, 4]);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);

        (await reopened.ReadTermsAsync()).Should().Equal(1, 1, 4);
        reopened.Log.Term.Should().Be(4);
        reopened.Log.IsVotedFor(candidate).Should().BeTrue();
        reopened.Log.IsVotedFor(PeerIdentity.ToMemberId(2, Guid.NewGuid())).Should().BeFalse("the node has already voted for another candidate");
    }

    [Fact]
    public async Task Append_AtAnExistingIndex_ReplacesThatEntryAndAllLaterEntries()
    {
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1]);
            await AppendAsync(opened.Log, 2, [2, 2]);
            (await opened.ReadTermsAsync()).Should().Equal(1, 2, 2);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        (await reopened.ReadTermsAsync()).Should().Equal(1, 2, 2);
    }

    // After a power failure, any part of the last write may be on disk. The acknowledged writes before it must survive.
    [Fact]
    [Trait("Category", "Long")]
    public async Task Open_AfterAPowerFailureDuringAWrite_KeepsAcknowledgedEntries()
    {
        byte[] segmentBeforeWrite, segmentAfterWrite, endMarkerBeforeWrite;
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1]);
            segmentBeforeWrite = File.ReadAllBytes(LastSegmentPath);
            endMarkerBeforeWrite = File.ReadAllBytes(Path.Combine(LogPath, "end"));
            await AppendAsync(opened.Log, 2, [2, 2, 2, 2]);
            segmentAfterWrite = File.ReadAllBytes(LastSegmentPath);
        }

        var random = new Random(1);
        for (var i = 0; i < 40; i++)
        {
            var tornSegment = segmentAfterWrite[..random.Next(segmentBeforeWrite.Length, segmentAfterWrite.Length)];
            tornSegment.AsSpan(random.Next(segmentBeforeWrite.Length, tornSegment.Length + 1)).Clear();
            File.WriteAllBytes(LastSegmentPath, tornSegment);
            File.WriteAllBytes(Path.Combine(LogPath, "end"), endMarkerBeforeWrite);
            await using (var opened = await LogFixture.OpenAsync(folder.Path))
            {
                (await opened.ReadTermsAsync()).Should().Equal(1, 1, 1);
                await AppendAsync(opened.Log, 4, [3]);
            }

            await using var reopened = await LogFixture.OpenAsync(folder.Path);
            (await reopened.ReadTermsAsync()).Should().Equal(1, 1, 1, 3);
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Entries_ThatDoNotFitInMemory_AreReadFromDisk()
    {
        var payload = new byte[1 << 20];
        "a="u8.CopyTo(payload);
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            opened.State.BeforeSnapshotWrite = () => throw new IOException("snapshots are disabled so that the entries stay in the log");
            for (var index = 1; index <= 40; index++)
            {
                payload[2] = (byte)('0' + index);
                await AppendAsync(opened.Log, index, [1], payload.ToArray());
            }

            _ = await opened.Log.CommitAsync(40);
            await opened.Log.WaitForApplyAsync(40);
            await AppendAsync(opened.Log, 41, [1]);
            (await opened.Log.ReadAsync(new PayloadReader(), 3, 3))[2].Should().Be((byte)'3');
            Directory.GetFiles(LogPath, "*.log").Length.Should().BeGreaterThan(1);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        reopened.State.AppliedEntries.Should().HaveCount(40);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Commit_OfManyEntries_KeepsOnlyEntriesAfterTheSnapshot()
    {
        var payload = new byte[1 << 18];
        "a=1"u8.CopyTo(payload);
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            for (var index = 1; index <= 300; index++)
            {
                await AppendAsync(opened.Log, index, [1], payload);
                _ = await opened.Log.CommitAsync(index);
                await opened.Log.WaitForApplyAsync(index);
                await opened.StateMachine.PendingSnapshot;
            }

            new DirectoryInfo(LogPath).EnumerateFiles("*.log").Sum(file => file.Length).Should().BeLessThan(64 << 20);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        reopened.Log.LastEntryIndex.Should().Be(300);
        reopened.State.AppliedEntries.Should().HaveCountLessThan(300, "most entries are in the snapshot");
    }

    // The leader counts itself toward the majority before its own write has finished. If followers learned of the
    // commit before that write reached the disk, a power failure could undo the commit.
    [Fact]
    public async Task Commit_OnTheLeader_WaitsUntilTheEntryIsOnDisk()
    {
        await using var opened = await LogFixture.OpenAsync(folder.Path);
        for (var i = 0; i < 100; i++)
        {
            var lengthBefore = new FileInfo(LastSegmentPath).Length;
            var index = await opened.Log.AppendAsync(new BinaryLogEntry { Term = 1, Content = "a=1"u8.ToArray() });

            _ = await opened.Log.CommitAsync(index);

            new FileInfo(LastSegmentPath).Length.Should().BeGreaterThan(lengthBefore);
        }
    }

    [Fact]
    public async Task Open_AfterASegmentWithOverwrittenEntriesWasDeleted_Succeeds()
    {
        var payload = new byte[4 << 20];
        "a=1"u8.CopyTo(payload);
        await using (var opened = await LogFixture.OpenAsync(folder.Path))
        {
            await AppendAsync(opened.Log, 1, [1, 1, 1, 1, 1], payload);
            await AppendAsync(opened.Log, 3, [2, 2, 2, 2, 2, 2]);
            Directory.GetFiles(LogPath, "*.log").Should().HaveCount(2);
            _ = await opened.Log.CommitAsync(5);
            await opened.Log.WaitForApplyAsync(5);
            opened.StateMachine.RequestSnapshot();
            _ = await opened.Log.CommitAsync(6);
            await opened.Log.WaitForApplyAsync(6);
            await opened.StateMachine.PendingSnapshot;
            await AppendAsync(opened.Log, 9, [2]);
            await TestWait.UntilAsync(() => Directory.GetFiles(LogPath, "*.log").Length == 1);
        }

        await using var reopened = await LogFixture.OpenAsync(folder.Path);
        reopened.Log.LastEntryIndex.Should().Be(9);
        reopened.State.Values.Should().ContainKey("a");
    }

    private static async Task AppendAsync(INodeLog log, long index, long[] terms, byte[]? payload = null) =>
        await log.AppendAsync(
            new LogEntryProducer<BinaryLogEntry>([.. terms.Select(term => new BinaryLogEntry { Term = term, Content = payload ?? "a=1"u8.ToArray() })]),
            index, skipCommitted: false);

    private sealed class PayloadReader : ILogEntryConsumer<IRaftLogEntry, byte[]>
    {
        public ValueTask<byte[]> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => new(entries[0].TryGetMemory(out var memory) ? memory.ToArray() : []);
    }
}
