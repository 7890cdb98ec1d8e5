using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// Runs random appends, overwrites, commits, votes and snapshots, with occasional crashes and power failures. The log
/// must keep everything that it has acknowledged.
/// </summary>
public sealed class RandomLogTests : IAsyncDisposable
{
    private readonly List<TestFolder> folders = [];
    private readonly List<long> termsByIndex = [0];
    private Random random = new(0);
    private LogFixture openedLog = null!;
    private ClusterMemberId? votedFor;
    private long term = 1;
    private long commitIndex;

    private long LastIndex => termsByIndex.Count - 1;

    public static TheoryData<int> RandomSeeds => [.. Seeds.Take(3)];

    public async ValueTask DisposeAsync()
    {
        await openedLog.DisposeAsync();
        folders.ForEach(folder => folder.Dispose());
    }

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    [Trait("Category", "Long")]
    public async Task Log_AfterRandomOperations_KeepsAllAcknowledgedWrites(int seed)
    {
        random = new Random(seed);
        folders.Add(new TestFolder());
        openedLog = await LogFixture.OpenAsync(folders[^1].Path);
        await UpdateTermAsync(1);
        for (var step = 0; step < 60; step++)
        {
            await (random.Next(12) switch
            {
                0 => UpdateTermAsync(term + 1),
                1 => VoteAsync(),
                2 or 3 or 4 => AppendAsync(LastIndex + 1),
                5 => AppendAsync(random.NextInt64(commitIndex + 1, LastIndex + 2)),
                6 => AppendAsLeaderAsync(),
                7 or 8 => CommitAsync(random.NextInt64(commitIndex, LastIndex + 1)),
                9 => TakeSnapshotAsync(),
                10 => InstallSnapshotAsync(),
                _ => RestartAsync(),
            });
        }

        await RestartAsync();
    }

    private async Task UpdateTermAsync(long newTerm)
    {
        await openedLog.Log.UpdateTermAsync(newTerm, resetLastVote: true);
        (term, votedFor) = (newTerm, null);
    }

    private async Task VoteAsync()
    {
        if (votedFor is null)
        {
            votedFor = PeerIdentity.ToMemberId(2, Guid.NewGuid());
            await openedLog.Log.UpdateVotedForAsync(votedFor.Value);
        }
    }

    private async Task AppendAsync(long startIndex)
    {
        if (startIndex <= LastIndex)
        {
            await UpdateTermAsync(term + 1);
            termsByIndex.RemoveRange((int)startIndex, termsByIndex.Count - (int)startIndex);
        }

        var entries = Enumerable.Range(0, random.Next(1, 5)).Select(i => CreateEntry(startIndex + i)).ToArray();
        await openedLog.Log.AppendAsync(new LogEntryProducer<BinaryLogEntry>(entries), startIndex, skipCommitted: true);
        termsByIndex.AddRange(entries.Select(entry => entry.Term));
    }

    private async Task AppendAsLeaderAsync()
    {
        (await openedLog.Log.AppendAsync(CreateEntry(LastIndex + 1))).Should().Be(LastIndex + 1);
        termsByIndex.Add(term);
        await CommitAsync(LastIndex);
    }

    private async Task CommitAsync(long index)
    {
        _ = await openedLog.Log.CommitAsync(index);
        commitIndex = Math.Max(index, commitIndex);
        await openedLog.Log.WaitForApplyAsync(commitIndex);
        AssertStateMatchesLog();
    }

    private async Task TakeSnapshotAsync()
    {
        openedLog.StateMachine.RequestSnapshot();
        await AppendAsLeaderAsync();
        await openedLog.StateMachine.PendingSnapshot;
    }

    // The snapshot either matches this log's entries, or comes from a new leader whose entries are different.
    private async Task InstallSnapshotAsync()
    {
        var index = commitIndex + random.Next(1, 8);
        if (index > LastIndex || random.Next(2) == 0)
        {
            await UpdateTermAsync(term + 1);
            termsByIndex.RemoveRange((int)commitIndex + 1, (int)(LastIndex - commitIndex));
            termsByIndex.AddRange(Enumerable.Repeat(term, (int)(index - commitIndex)));
        }

        var state = new KeyValueState();
        for (var i = 1; i <= index; i++)
        {
            state.Apply(new(i, termsByIndex[i], new(Encoding.UTF8.GetBytes($"{i}={termsByIndex[i]}")), null));
        }

        var path = Path.Combine(folders[^1].Path, "received");
        SnapshotFile.Write(path, state.Capture(), index, termsByIndex[(int)index], new FreeSpaceGuard(folders[^1].Path));
        using var receivedSnapshot = new ReceivedSnapshot(path, termsByIndex[(int)index]);
        await openedLog.Log.AppendAsync(receivedSnapshot, index);
        commitIndex = index;
        AssertStateMatchesLog();
    }

    private async Task RestartAsync()
    {
        var sourceFolder = folders[^1].Path;
        folders.Add(new TestFolder());
        var isCleanShutdown = random.Next(3) == 0;
        if (isCleanShutdown)
        {
            await openedLog.DisposeAsync();
        }

        // Copying the files of an open log simulates a killed process. Copy the newest file first, because the log may
        // delete the oldest file in the meantime.
        var files = Directory.GetFiles(sourceFolder, "*", SearchOption.AllDirectories).OrderDescending(StringComparer.Ordinal);
        foreach (var file in files.Where(file => !Path.GetFileName(file).StartsWith("lock")))
        {
            var copyPath = Path.Combine(folders[^1].Path, Path.GetRelativePath(sourceFolder, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(copyPath)!);
            try
            {
                File.Copy(file, copyPath);
            }
            catch (FileNotFoundException)
            {
                // The log has deleted this file in the meantime.
            }
        }

        if (!isCleanShutdown)
        {
            await openedLog.DisposeAsync();
            SimulatePowerFailure(Path.Combine(folders[^1].Path, "node-1", "log"));
        }

        openedLog = await LogFixture.OpenAsync(folders[^1].Path);
        openedLog.Log.LastEntryIndex.Should().Be(LastIndex);
        openedLog.Log.Term.Should().Be(term);
        openedLog.Log.IsVotedFor(PeerIdentity.ToMemberId(3, Guid.NewGuid())).Should().Be(votedFor is null);
        openedLog.Log.IsVotedFor(votedFor ?? default).Should().BeTrue();
        openedLog.Log.LastCommittedEntryIndex.Should().BeLessThanOrEqualTo(commitIndex);
        var firstIndex = Math.Max(1, openedLog.StateMachine.Snapshot?.Index ?? 0);
        (await openedLog.ReadTermsAsync()).Skip((int)firstIndex - 1).Should().Equal(termsByIndex.Skip((int)firstIndex));
        AssertStateMatchesLog();
        await CommitAsync(commitIndex);
    }

    // After a power failure, the end marker file may be stale, and an unacknowledged write may be partly on disk.
    private void SimulatePowerFailure(string logDirectory)
    {
        if (random.Next(2) == 0)
        {
            File.WriteAllBytes(Path.Combine(logDirectory, "end"), []);
            using var staleEndMarker = new Replication.Wal.LogEndMarker(Path.Combine(logDirectory, "end"));
            staleEndMarker.Advance(position: 1, commitIndex: 0);
        }

        if (random.Next(2) == 0)
        {
            using var lastSegment = File.Open(Directory.GetFiles(logDirectory, "*.log").Max()!, FileMode.Append);
            lastSegment.Write(new byte[random.Next(1, 10_000)]);
        }
        else if (random.Next(2) == 0)
        {
            var file = Directory.GetFiles(logDirectory, "*.log").Max()!;
            var endPosition = long.Parse(Path.GetFileNameWithoutExtension(file)) + new FileInfo(file).Length;
            File.WriteAllBytes(Path.Combine(logDirectory, $"{endPosition:D20}.log"), new byte[random.Next(80)]);
        }
    }

    private void AssertStateMatchesLog()
    {
        var appliedIndex = openedLog.Log.LastAppliedIndex;
        openedLog.State.Values.Where(pair => int.Parse(pair.Key) <= appliedIndex).Should().HaveCount((int)appliedIndex);
        openedLog.State.Values.Should().NotContain(pair => pair.Value.TrimEnd() != $"{termsByIndex[int.Parse(pair.Key)]}");
    }

    // Some entries are large, so that the log has several segments.
    private BinaryLogEntry CreateEntry(long index) => new()
    {
        Term = term,
        Content = Encoding.UTF8.GetBytes($"{index}={term}".PadRight(random.Next(8) == 0 ? 1 << 20 : 1)),
    };
}
