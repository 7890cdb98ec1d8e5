using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using static Vectron.PlacementDriver.Replication.Tests.Nodes.LoneFollower;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests the transfer of snapshots from the leader to a follower.</summary>
public sealed class SnapshotTransferTests
{
    [Fact]
    public async Task InstallSnapshot_Complete_ReplacesTheStateAndAdmitsTheNode()
    {
        await using var follower = await LoneFollower.StartAsync();
        var snapshot = follower.Snapshot(5, 1, "a", "1");
        var header = new InstallSnapshotRequest { Header = follower.Header(1, 5, 1, snapshot.Length) };

        var installed = await follower.InstallAsync(header, Chunk(snapshot[..10]), Chunk(snapshot[10..]));

        installed.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        follower.Node.State.Values.Should().Contain("a", "1");
        follower.Node.Raft.Should().BeEquivalentTo(new { SnapshotIndex = 5L, CommitIndex = 5L, Local = new { IsAdmitted = true } });
    }

    [Fact]
    public async Task InstallSnapshot_AtOrBelowTheCommitIndex_IsConfirmedAndChangesNothing()
    {
        await using var follower = await LoneFollower.StartAsync();
        _ = await follower.AppendAsync(1, 0, 0, 2, Entry(1, "a=1"), Entry(1, "b=2"));
        var snapshot = follower.Snapshot(2, 1, "a", "old");
        var header = new InstallSnapshotRequest { Header = follower.Header(1, 2, 1, snapshot.Length) };

        var repeated = await follower.InstallAsync(header, Chunk(snapshot));

        repeated.Outcome.Should().Be(AppendOutcome.Replicated);
        follower.Node.State.Restores.Should().Be(0);
    }

    [Fact]
    public async Task InstallSnapshot_WhileItIsInstalled_AppendsAreRejectedAtOnce()
    {
        var stall = new Stall();
        await using var follower = await LoneFollower.StartAsync(node => node.State.BeforeRestore = stall.Wait);
        var snapshot = follower.Snapshot(5, 1, "a", "1");
        var header = new InstallSnapshotRequest { Header = follower.Header(1, 5, 1, snapshot.Length) };

        var install = follower.InstallAsync(header, Chunk(snapshot));
        await stall.Entered;
        var heartbeat = await follower.AppendAsync(1, 5, 1, 5);
        stall.Release();

        heartbeat.Outcome.Should().Be(AppendOutcome.Rejected);
        (await install).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
        (await follower.AppendAsync(1, 5, 1, 6, Entry(1, "b=2"))).Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    public async Task InstallSnapshot_DuringATransferFromADeadLeader_AbortsThatTransfer()
    {
        await using var follower = await LoneFollower.StartAsync();
        var snapshot = follower.Snapshot(5, 1, "a", "1");
        using var abandonedCall = follower.Client.InstallSnapshot(PeerMetadata.Write(follower.Caller));
        await abandonedCall.RequestStream.WriteAsync(new InstallSnapshotRequest { Header = follower.Header(1, 5, 1, snapshot.Length) });
        await Until.True(() => Directory.EnumerateFiles(follower.Node.Raft.Directory.SnapshotPath).Any());

        var installed = await follower.InstallAsync(
            new InstallSnapshotRequest { Header = follower.Header(2, 5, 1, snapshot.Length) }, Chunk(snapshot));

        installed.Outcome.Should().Be(AppendOutcome.Replicated);
        follower.Node.State.Values.Should().Contain("a", "1");
        (await FluentActions.Awaiting(() => abandonedCall.ResponseAsync).Should().ThrowAsync<RpcException>())
            .Which.Status.Should().BeEquivalentTo(new { StatusCode = StatusCode.Aborted, Detail = "a newer snapshot transfer has started" });
    }

    [Fact]
    public async Task Snapshot_SlowerThanTheChunkTimeoutInTotal_Arrives()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var follower = await LoneFollower.StartAsync();
        await using var leader = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(follower.Node.Raft.Local.Identity, leader.Leader.Raft.Local, TestCluster.Timings, time);
        var snapshot = follower.Snapshot(5, 1, "a", new string('x', 5 * PeerChannel.ChunkSize));
        using var slow = new SlowStream(snapshot, () => time.Advance(TestCluster.Timings.Snapshot * 0.6));

        var installed = await channel.InstallSnapshotAsync(follower.Header(1, 5, 1, snapshot.Length), slow, CancellationToken.None);

        installed.Outcome.Should().Be(AppendOutcome.ReplicatedWithLeaderTerm);
    }

    [Fact]
    public async Task Snapshot_WithoutProgress_TimesOut()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var follower = await LoneFollower.StartAsync();
        await using var leader = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(follower.Node.Raft.Local.Identity, leader.Leader.Raft.Local, TestCluster.Timings, time);
        var snapshot = follower.Snapshot(5, 1, "a", "1");
        using var stuck = new SlowStream(snapshot, () => time.Advance(TestCluster.Timings.Snapshot));

        var install = () => channel.InstallSnapshotAsync(follower.Header(1, 5, 1, snapshot.Length), stuck, CancellationToken.None);

        (await install.Should().ThrowAsync<RpcException>()).Which.Status.Should().BeEquivalentTo(new
        {
            StatusCode = StatusCode.DeadlineExceeded,
            Detail = $"the node made no progress for {TestCluster.Timings.Snapshot.TotalSeconds} s",
        });
    }

    [Fact]
    public async Task Snapshot_SentToASlowFollower_DoesNotBlockTheLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var lagging = cluster.Followers.First();
        await lagging.StopAsync();
        await cluster.PutAsync(100, "missed");
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex > 20);
        var (leader, term) = (cluster.Leader, cluster.Leader.Raft.LeadershipTerm);
        var stall = new Stall();
        lagging.Faults.Before = method => method == "InstallSnapshot" ? stall.Wait() : Task.CompletedTask;

        await lagging.StartAsync();
        await stall.Entered;
        await cluster.PutAsync(200, "meanwhile");
        leader.Raft.LeadershipTerm.Should().Be(term);
        leader.Raft.IsLeader.Should().BeTrue();
        stall.Release();
        await cluster.WaitUntilInSyncAsync();

        lagging.State.Restores.Should().BePositive();
        lagging.State.Values.Should().HaveSameCount(leader.State.Values);
    }

    [Fact]
    public async Task Snapshot_WhileTheNextOneBecomesDue_LetsTheFollowerCatchUp()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = 20 });
        var lagging = cluster.Followers.First();
        await lagging.StopAsync();
        await cluster.PutUntilAsync(() => cluster.Leader.Raft.SnapshotIndex > 20);
        var transfers = 0;
        lagging.Faults.Before = async method =>
        {
            // During each transfer, write enough entries to trigger the next snapshot.
            if (method == "InstallSnapshot" && Interlocked.Increment(ref transfers) < 10)
            {
                await cluster.PutAsync(25, $"during{transfers}-");
            }
        };

        await lagging.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        transfers.Should().BeLessThan(4);
    }

    [Fact]
    public async Task InstallSnapshot_ThatDoesNotFitOnTheDisk_IsRefusedWithTheReason()
    {
        await using var follower = await LoneFollower.StartAsync(node => node.Options = node.Options with { MaxSnapshotBytes = long.MaxValue });
        await using var leader = await TestCluster.StartAsync(1);
        using var channel = new PeerChannel(follower.Node.Raft.Local.Identity, leader.Leader.Raft.Local, TestCluster.Timings, TimeProvider.System);
        using var content = new MemoryStream(new byte[20 * PeerChannel.ChunkSize]);

        var install = () => channel.InstallSnapshotAsync(follower.Header(1, 5, 1, 1L << 50), content, CancellationToken.None);

        (await install.Should().ThrowAsync<RpcException>()).Which.Status.Should().Match<Status>(status =>
            status.StatusCode == StatusCode.ResourceExhausted && status.Detail.Contains("no room", StringComparison.Ordinal));
        Directory.GetFiles(follower.Node.Raft.Directory.SnapshotPath).Should().BeEmpty();
    }

    [Fact]
    public async Task CatchUp_ThatNeedsSeveralRequests_ReachesTheFollower()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var lagging = cluster.Followers.First();
        await lagging.StopAsync();
        for (var i = 0; i < 40; i++)
        {
            (await cluster.Leader.PutAsync($"large{i}", new string('x', 100_000))).Should().NotBeNull();
        }

        await lagging.StartAsync();
        await cluster.WaitUntilInSyncAsync();

        lagging.State.Values.Should().HaveCount(40);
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
