using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>A log with many entries costs no more per entry than a short one.</summary>
public sealed class LongLogTests
{
    private const int EntryCount = 5_000;

    // On every heartbeat, DotNext reads all entries that a follower lacks, even while the follower is down.
    [Fact]
    public async Task Read_OfManyEntries_StopsAtTheLimitForOneRequest()
    {
        await using var fixture = await LogFixture.OpenAsync();
        await AppendAsync(fixture, 1, "a=1"u8.ToArray(), EntryCount);

        (await fixture.Log.ReadAsync(new EntryCounter(), 1, EntryCount)).Should().BeInRange(1000, EntryCount - 1);
        (await fixture.Log.ReadAsync(new EntryCounter(), 5, 6)).Should().Be(2);
    }

    // A node may read a million entries at startup, so the log must not reopen the file for each entry. The test
    // renames the file after the first read, so an attempt to reopen the file would fail.
    [Fact]
    public async Task Read_OfEntriesThatAreOnlyOnDisk_OpensTheirFileOnce()
    {
        using var folder = new TestFolder();
        await using var fixture = await LogFixture.OpenAsync(folder.Path);
        var payload = new byte[1 << 20];
        "a=1"u8.CopyTo(payload);
        for (var index = 1; index <= 20; index++)
        {
            await AppendAsync(fixture, index, payload, 1);
        }

        fixture.State.BeforeSnapshotWrite = () => throw new IOException("snapshots are disabled so that the entries stay in the log");
        _ = await fixture.Log.CommitAsync(20);
        await fixture.Log.WaitForApplyAsync(20);
        await AppendAsync(fixture, 21, payload, 1);
        (await fixture.Log.ReadAsync(new LastPayloadLengthReader(), 1, 1)).Should().Be(payload.Length);
        var segment = Directory.GetFiles(Path.Combine(folder.Path, "node-1", "log"), "*.log").Min()!;
        File.Move(segment, segment + ".moved");

        (await fixture.Log.ReadAsync(new LastPayloadLengthReader(), 2, 2)).Should().Be(payload.Length);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Follower_ThatMissedManyEntries_CatchesUp()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var follower = cluster.Followers.First();
        await follower.StopAsync();
        foreach (var keys in Enumerable.Range(0, EntryCount).Chunk(500))
        {
            (await Task.WhenAll(keys.Select(key => cluster.Leader.PutAsync($"{key}", "1")))).Should().NotContainNulls();
        }

        await follower.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        follower.State.AppliedEntries.Should().HaveCountGreaterThanOrEqualTo(EntryCount);
    }

    private static ValueTask AppendAsync(LogFixture fixture, long index, byte[] payload, int count) => fixture.Log.AppendAsync(
        new LogEntryProducer<BinaryLogEntry>([.. Enumerable.Repeat(new BinaryLogEntry { Term = 1, Content = payload }, count)]), index, skipCommitted: false);

    private sealed class LastPayloadLengthReader : ILogEntryConsumer<IRaftLogEntry, int>
    {
        public ValueTask<int> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => new(entries[^1].TryGetMemory(out var memory) ? memory.Length : 0);
    }

    private sealed class EntryCounter : ILogEntryConsumer<IRaftLogEntry, int>
    {
        public ValueTask<int> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken cancellationToken)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => new(entries.Count);
    }
}
