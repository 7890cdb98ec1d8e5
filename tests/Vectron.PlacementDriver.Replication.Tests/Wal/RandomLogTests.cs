using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Tests.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Wal;

/// <summary>
/// Runs random appends, replacements, commits, votes and snapshots, with occasional kills and power failures. The log
/// must keep everything that it has acknowledged.
/// </summary>
public sealed class RandomLogTests : IAsyncDisposable
{
    private readonly List<TestFolder> folders = [];
    private readonly List<long> terms = [0];
    private Random random = new(0);
    private OpenedLog opened = null!;
    private ClusterMemberId? vote;
    private long term = 1;
    private long committed;

    private long Last => terms.Count - 1;

    public async ValueTask DisposeAsync()
    {
        await opened.DisposeAsync();
        folders.ForEach(folder => folder.Dispose());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Log_AfterRandomOperations_KeepsWhatItAcknowledged(int seed)
    {
        random = new Random(seed);
        folders.Add(new TestFolder());
        opened = await OpenedLog.OpenAsync(folders[^1].Path);
        await UpdateTermAsync(1);
        for (var step = 0; step < 60; step++)
        {
            await (random.Next(12) switch
            {
                0 => UpdateTermAsync(term + 1),
                1 => VoteAsync(),
                2 or 3 or 4 => AppendAsync(Last + 1),
                5 => AppendAsync(random.NextInt64(committed + 1, Last + 2)),
                6 => AppendAsLeaderAsync(),
                7 or 8 => CommitAsync(random.NextInt64(committed, Last + 1)),
                9 => SnapshotAsync(),
                10 => InstallAsync(),
                _ => RestartAsync(),
            });
        }

        await RestartAsync();
    }

    private async Task UpdateTermAsync(long next)
    {
        await opened.Log.UpdateTermAsync(next, resetLastVote: true);
        (term, vote) = (next, null);
    }

    private async Task VoteAsync()
    {
        if (vote is null)
        {
            vote = PeerIdentity.ToMemberId(2, Guid.NewGuid());
            await opened.Log.UpdateVotedForAsync(vote.Value);
        }
    }

    private async Task AppendAsync(long start)
    {
        if (start <= Last)
        {
            await UpdateTermAsync(term + 1);
            terms.RemoveRange((int)start, terms.Count - (int)start);
        }

        var entries = Enumerable.Range(0, random.Next(1, 5)).Select(i => NewEntry(start + i)).ToArray();
        await opened.Log.AppendAsync(new LogEntryProducer<BinaryLogEntry>(entries), start, skipCommitted: true);
        terms.AddRange(entries.Select(entry => entry.Term));
    }

    private async Task AppendAsLeaderAsync()
    {
        (await opened.Log.AppendAsync(NewEntry(Last + 1))).Should().Be(Last + 1);
        terms.Add(term);
        await CommitAsync(Last);
    }

    private async Task CommitAsync(long index)
    {
        _ = await opened.Log.CommitAsync(index);
        committed = Math.Max(index, committed);
        await opened.Log.WaitForApplyAsync(committed);
        AssertStateMatchesLog();
    }

    private async Task SnapshotAsync()
    {
        opened.Machine.RequestSnapshot();
        await AppendAsLeaderAsync();
        await opened.Machine.Snapshotting;
    }

    // The snapshot either continues this log or comes from a leader with different entries.
    private async Task InstallAsync()
    {
        var index = committed + random.Next(1, 8);
        if (index > Last || random.Next(2) == 0)
        {
            await UpdateTermAsync(term + 1);
            terms.RemoveRange((int)committed + 1, (int)(Last - committed));
            terms.AddRange(Enumerable.Repeat(term, (int)(index - committed)));
        }

        var state = new KeyValueState();
        for (var i = 1; i <= index; i++)
        {
            state.Apply(new(i, terms[i], new(Encoding.UTF8.GetBytes($"{i}={terms[i]}")), null));
        }

        var path = Path.Combine(folders[^1].Path, "received");
        SnapshotFile.Write(path, state.Capture(), index, terms[(int)index], new FreeSpace(folders[^1].Path));
        using var received = new ReceivedSnapshot(path, terms[(int)index]);
        await opened.Log.AppendAsync(received, index);
        committed = index;
        AssertStateMatchesLog();
    }

    private async Task RestartAsync()
    {
        var from = folders[^1].Path;
        folders.Add(new TestFolder());
        var isStopped = random.Next(3) == 0;
        if (isStopped)
        {
            await opened.DisposeAsync();
        }

        // Copying the files of an open log simulates a kill. Copy the newest first, because the oldest may be deleted
        // meanwhile.
        var files = Directory.GetFiles(from, "*", SearchOption.AllDirectories).OrderDescending(StringComparer.Ordinal);
        foreach (var file in files.Where(file => !Path.GetFileName(file).StartsWith("lock")))
        {
            var copy = Path.Combine(folders[^1].Path, Path.GetRelativePath(from, file));
            _ = Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            try
            {
                File.Copy(file, copy);
            }
            catch (FileNotFoundException)
            {
                // The log has deleted this file in the meantime.
            }
        }

        if (!isStopped)
        {
            await opened.DisposeAsync();
            SimulatePowerFailure(Path.Combine(folders[^1].Path, "node-1", "log"));
        }

        opened = await OpenedLog.OpenAsync(folders[^1].Path);
        opened.Log.LastEntryIndex.Should().Be(Last);
        opened.Log.Term.Should().Be(term);
        opened.Log.IsVotedFor(PeerIdentity.ToMemberId(3, Guid.NewGuid())).Should().Be(vote is null);
        opened.Log.IsVotedFor(vote ?? default).Should().BeTrue();
        opened.Log.LastCommittedEntryIndex.Should().BeLessThanOrEqualTo(committed);
        var first = Math.Max(1, opened.Machine.Snapshot?.Index ?? 0);
        (await opened.ReadTermsAsync()).Skip((int)first - 1).Should().Equal(terms.Skip((int)first));
        AssertStateMatchesLog();
        await CommitAsync(committed);
    }

    // After a power failure, the end file may be far behind, and the next write may be partly on disk.
    private void SimulatePowerFailure(string log)
    {
        if (random.Next(2) == 0)
        {
            File.WriteAllBytes(Path.Combine(log, "end"), []);
            using var staleEnd = new Replication.Wal.LogEnd(Path.Combine(log, "end"));
            staleEnd.Reach(position: 1, commitIndex: 0);
        }

        if (random.Next(2) == 0)
        {
            using var last = File.Open(Directory.GetFiles(log, "*.log").Max()!, FileMode.Append);
            last.Write(new byte[random.Next(1, 10_000)]);
        }
        else if (random.Next(2) == 0)
        {
            var file = Directory.GetFiles(log, "*.log").Max()!;
            var end = long.Parse(Path.GetFileNameWithoutExtension(file)) + new FileInfo(file).Length;
            File.WriteAllBytes(Path.Combine(log, $"{end:D20}.log"), new byte[random.Next(80)]);
        }
    }

    private void AssertStateMatchesLog()
    {
        var applied = opened.Log.LastAppliedIndex;
        opened.State.Values.Where(pair => int.Parse(pair.Key) <= applied).Should().HaveCount((int)applied);
        opened.State.Values.Should().NotContain(pair => pair.Value.TrimEnd() != $"{terms[int.Parse(pair.Key)]}");
    }

    // Some entries are large, so that the log has several segments.
    private BinaryLogEntry NewEntry(long index) => new()
    {
        Term = term,
        Content = Encoding.UTF8.GetBytes($"{index}={term}".PadRight(random.Next(8) == 0 ? 1 << 20 : 1)),
    };
}
