using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.StandaloneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests the transfer of snapshots from the leader to a follower.</summary>
public sealed class SnapshotTransferTests
{
    [Fact]
    public async Task InstallSnapshot_WithAllChunks_ReplacesTheStateAndAdmitsTheNode()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        var header = new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length) };

        var response = await follower.InstallSnapshotAsync(header, CreateSnapshotChunk(snapshot[..10]), CreateSnapshotChunk(snapshot[10..]));

        response.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.State.Values.Should().Contain("a", "1");
        follower.Node.Raft.Should().BeEquivalentTo(new { SnapshotIndex = 5L, CommitIndex = 5L, Local = new { IsAdmitted = true } });
    }

    [Fact]
    public async Task InstallSnapshot_AtOrBelowTheCommitIndex_IsAcknowledgedAndChangesNothing()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 2, CreateEntry(1, "a=1"), CreateEntry(1, "b=2"));
        var snapshot = follower.CreateSnapshot(2, 1, "a", "old");
        var header = new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 2, 1, snapshot.Length) };

        var response = await follower.InstallSnapshotAsync(header, CreateSnapshotChunk(snapshot));

        response.Outcome.Should().Be(AppendOutcome.Replicated);
        follower.Node.State.RestoreCount.Should().Be(0);
    }

    [Fact]
    public async Task AppendEntries_WhileASnapshotIsBeingInstalled_IsRejectedImmediately()
    {
        var stall = new Stall();
        await using var follower = await StandaloneFollower.StartAsync(node => node.State.BeforeSnapshotRestore = stall.WaitAsync);
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        var header = new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length) };

        var install = follower.InstallSnapshotAsync(header, CreateSnapshotChunk(snapshot));
        await stall.Entered;
        var heartbeat = await follower.AppendAsync(1, 5, 1, 5);
        stall.Release();

        heartbeat.Outcome.Should().Be(AppendOutcome.Rejected);
        (await install).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        (await follower.AppendAsync(1, 5, 1, 6, CreateEntry(1, "b=2"))).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    public async Task InstallSnapshot_DuringATransferFromADeadLeader_AbortsThatTransfer()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        using var abandonedCall = follower.Client.InstallSnapshot(PeerMetadata.Write(follower.LeaderCaller));
        await abandonedCall.RequestStream.WriteAsync(new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length) });
        await TestWait.UntilAsync(() => Directory.EnumerateFiles(follower.Node.Raft.Directory.SnapshotPath).Any());

        var response = await follower.InstallSnapshotAsync(
            new InstallSnapshotRequest { Header = follower.CreateSnapshotHeader(2, 5, 1, snapshot.Length) }, CreateSnapshotChunk(snapshot));

        response.Outcome.Should().Be(AppendOutcome.Replicated);
        follower.Node.State.Values.Should().Contain("a", "1");
        (await FluentActions.Awaiting(() => abandonedCall.ResponseAsync).Should().ThrowAsync<RpcException>())
            .Which.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.Aborted, Detail = "a newer snapshot transfer has started" });
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task InstallSnapshot_WhoseTotalTimeExceedsTheChunkTimeout_Succeeds()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var follower = await StandaloneFollower.StartAsync();
        await using var leaderCluster = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(follower.Node.Raft.Local.Identity, leaderCluster.Leader.Raft.Local, TestCluster.Timings, time);
        var snapshot = follower.CreateSnapshot(5, 1, "a", new string('x', 5 * PeerChannel.ChunkSize));
        using var slowStream = new SlowStream(snapshot, () => time.Advance(TestCluster.Timings.SnapshotTimeout * 0.6));

        var response = await channel.InstallSnapshotAsync(follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length), slowStream, CancellationToken.None);

        response.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    public async Task InstallSnapshot_WithoutProgress_TimesOut()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var follower = await StandaloneFollower.StartAsync();
        await using var leaderCluster = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(follower.Node.Raft.Local.Identity, leaderCluster.Leader.Raft.Local, TestCluster.Timings, time);
        var snapshot = follower.CreateSnapshot(5, 1, "a", "1");
        using var stalledStream = new SlowStream(snapshot, () => time.Advance(TestCluster.Timings.SnapshotTimeout));

        var install = () => channel.InstallSnapshotAsync(follower.CreateSnapshotHeader(1, 5, 1, snapshot.Length), stalledStream, CancellationToken.None);

        (await install.Should().ThrowAsync<RpcException>()).Which.Status.Should().BeEquivalentTo(new
        {
            StatusCode = StatusCode.DeadlineExceeded,
            Detail = $"the node made no progress for {TestCluster.Timings.SnapshotTimeout.TotalSeconds} s",
        });
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task Snapshot_SentToASlowFollower_DoesNotBlockTheLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var laggingFollower = cluster.Followers.First();
        await laggingFollower.StopAsync();
        await cluster.PutKeysAsync(100, "missed");
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex > 20);
        var (leader, term) = (cluster.Leader, cluster.Leader.Raft.LeadershipTerm);
        var stall = new Stall();
        laggingFollower.Faults.BeforeCall = method => method == "InstallSnapshot" ? stall.WaitAsync() : Task.CompletedTask;

        await laggingFollower.StartAsync();
        await stall.Entered;
        await cluster.PutKeysAsync(200, "meanwhile");
        leader.Raft.LeadershipTerm.Should().Be(term);
        leader.Raft.IsLeader.Should().BeTrue();
        stall.Release();
        await cluster.WaitUntilInSyncAsync();

        laggingFollower.State.RestoreCount.Should().BePositive();
        laggingFollower.State.Values.Should().HaveSameCount(leader.State.Values);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FailedTransfer_IsLoggedInPlainWords()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var laggingFollower = cluster.Followers.First();
        await laggingFollower.StopAsync();
        await cluster.PutKeysAsync(100, "missed");
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex > 20);
        var refusal = new Status(StatusCode.Unavailable, "refused by the test");
        laggingFollower.Faults.BeforeCall = method =>
            method == "InstallSnapshot" ? Task.FromException(new RpcException(refusal)) : Task.CompletedTask;

        await laggingFollower.StartAsync();

        await TestWait.UntilAsync(
            () => cluster.Nodes.Any(node => node.Log.HasLineContaining("it will be sent again: refused by the test")));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task CatchUp_WhenANewSnapshotBecomesDueDuringEachTransfer_NeedsOnlyAFewTransfers()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var laggingFollower = cluster.Followers.First();
        await laggingFollower.StopAsync();
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex > 20);
        var transferCount = 0;
        laggingFollower.Faults.BeforeCall = async method =>
        {
            // During each transfer, write enough entries to trigger the next snapshot.
            if (method == "InstallSnapshot" && Interlocked.Increment(ref transferCount) < 10)
            {
                await cluster.PutKeysAsync(25, $"during{transferCount}-");
            }
        };

        await laggingFollower.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        transferCount.Should().BeLessThan(4);
    }

    [Fact]
    public async Task InstallSnapshot_ThatDoesNotFitOnTheDisk_IsRefusedWithTheReason()
    {
        await using var follower = await StandaloneFollower.StartAsync(node => node.Options = node.Options with { MaxSnapshotBytes = long.MaxValue });
        await using var leaderCluster = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(
            follower.Node.Raft.Local.Identity,
            leaderCluster.Leader.Raft.Local,
            TestCluster.SteadyTimings,
            TimeProvider.System);
        using var content = new MemoryStream(new byte[20 * PeerChannel.ChunkSize]);

        var install = () => channel.InstallSnapshotAsync(follower.CreateSnapshotHeader(1, 5, 1, 1L << 50), content, CancellationToken.None);

        (await install.Should().ThrowAsync<RpcException>()).Which.Status.Should().Match<Status>(status =>
            status.StatusCode == StatusCode.ResourceExhausted && status.Detail.Contains("no room", StringComparison.Ordinal));
        Directory.GetFiles(follower.Node.Raft.Directory.SnapshotPath).Should().BeEmpty();
    }

    [Fact]
    public async Task WriteSnapshot_RefusedDuringAWriteThatNeverFinishes_Ends()
    {
        var response = new TaskCompletionSource<InstallSnapshotResponse>();
        using var call = new AsyncClientStreamingCall<InstallSnapshotRequest, InstallSnapshotResponse>(
            new HangingWriter(), response.Task, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
        var writtenCount = 0;
        var writing = PeerChannel.WriteSnapshotAsync(call, new SnapshotHeader(), Stream.Null, () => writtenCount++, CancellationToken.None);
        writing.IsCompleted.Should().BeFalse();

        response.SetException(new RpcException(new Status(StatusCode.ResourceExhausted, "no room")));

        await TestWait.UntilAsync(() => writing.IsCompletedSuccessfully);
        writtenCount.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task CatchUp_ThatNeedsSeveralRequests_DeliversAllEntries()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var laggingFollower = cluster.Followers.First();
        await laggingFollower.StopAsync();
        for (var i = 0; i < 40; i++)
        {
            (await cluster.Leader.PutAsync($"large{i}", new string('x', 100_000))).Should().NotBeNull();
        }

        await laggingFollower.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        laggingFollower.State.Values.Should().HaveCount(40);
    }

    /// <summary>The gRPC client behaves like this in about one of a hundred refused transfers.</summary>
    private sealed class HangingWriter : IClientStreamWriter<InstallSnapshotRequest>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(InstallSnapshotRequest message) => new TaskCompletionSource().Task;

        public Task CompleteAsync() => Task.CompletedTask;
    }

    /// <summary>Calls an action before each chunk, so that a test can advance the clock.</summary>
    private sealed class SlowStream(byte[] content, Action beforeChunk) : MemoryStream(content)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (buffer.Length == PeerChannel.ChunkSize)
            {
                beforeChunk();
            }

            return base.ReadAsync(buffer, cancellationToken);
        }
    }
}
