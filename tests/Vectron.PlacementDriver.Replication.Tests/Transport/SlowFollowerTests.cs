using DotNext.Net.Cluster.Consensus.Raft;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>A follower on a slow link catches up from the leader's log instead of getting one snapshot after another.</summary>
public sealed class SlowFollowerTests
{
    private const int SnapshotInterval = 20;

    [Fact]
    [Trait("Category", "Long")]
    public async Task Follower_ThatFallsBehindTheLeadersSnapshot_CatchesUpFromTheLog()
    {
        // No timeout may expire while the follower is held back.
        var timings = TestCluster.Timings with
        {
            ElectionTimeoutMin = TestWait.Timeout,
            ElectionTimeoutMax = TestWait.Timeout * 2,
            KeepAlivePingInterval = TestWait.Timeout,
        };
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = SnapshotInterval, Timings = timings });
        await cluster.WaitUntilInSyncAsync();
        var (leader, follower, stall) = (cluster.Leader, cluster.Followers.First(), new Stall());
        follower.Faults.BeforeCall = method => method == "AppendEntries" ? stall.WaitAsync() : Task.CompletedTask;

        // The entries are large, so that only the first few are in flight.
        for (var i = 0; i < 3 * SnapshotInterval; i++)
        {
            (await leader.PutAsync("large", new string('x', 64 << 10))).Should().NotBeNull();
            await leader.Raft.StateMachine.PendingSnapshot;
        }

        leader.Raft.SnapshotIndex.Should().Be(SnapshotInterval, "further snapshots wait for the follower");
        stall.Release();
        await cluster.WaitUntilInSyncAsync();

        follower.State.RestoreCount.Should().Be(0);
        await cluster.PutUntilAsync(() => leader.Raft.SnapshotIndex > SnapshotInterval);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Follower_WhoseSnapshotIsReplacedDuringTheTransfer_NeedsNoSecondOne()
    {
        await using var cluster = await TestCluster.StartAsync(3, options => options with { SnapshotInterval = SnapshotInterval });
        var (leader, follower, nextSnapshot, transfer) = (cluster.Leader, cluster.Followers.First(), new Stall(), new Stall());
        await follower.StopAsync();
        await cluster.PutUntilAsync(() => leader.Raft.SnapshotIndex > SnapshotInterval);
        var isWritingSnapshot = false;
        leader.State.BeforeSnapshotWrite = () =>
        {
            isWritingSnapshot = true;
            return nextSnapshot.WaitAsync();
        };
        await cluster.PutUntilAsync(() => isWritingSnapshot);
        follower.Faults.BeforeCall = method => method == "InstallSnapshot" ? transfer.WaitAsync() : Task.CompletedTask;
        await follower.StartAsync();
        await transfer.Entered;

        nextSnapshot.Release();
        await leader.Raft.StateMachine.PendingSnapshot;
        await cluster.PutKeysAsync(1);
        await TestWait.UntilAsync(() => leader.Log.HasLineContaining("Installing snapshot", $" {leader.Raft.SnapshotIndex} "));
        transfer.Release();
        await cluster.WaitUntilInSyncAsync();

        follower.State.RestoreCount.Should().Be(1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Log_ForAFollowerThatNeverCatchesUp_IsKeptOnlyWithinItsBound()
    {
        await using var cluster = await TestCluster.StartAsync(1, options => options with { SnapshotInterval = SnapshotInterval });
        var leader = cluster.Leader;
        leader.Raft.Snapshots.Retention.Add(() => 0);
        await cluster.PutUntilAsync(() => leader.Raft.SnapshotIndex > 0);
        await cluster.PutKeysAsync(1);
        (await IsInLogAsync(1)).Should().BeTrue();

        for (var i = 0; i < 5; i++)
        {
            (await leader.PutAsync("large", new string('x', 4 << 20))).Should().NotBeNull();
        }

        await cluster.PutUntilAsync(() => leader.Raft.SnapshotIndex > SnapshotInterval);
        await cluster.PutKeysAsync(2);
        (await IsInLogAsync(SnapshotInterval)).Should().BeFalse();
        (await IsInLogAsync(SnapshotInterval + 1)).Should().BeTrue();

        ValueTask<bool> IsInLogAsync(long index) =>
            leader.Raft.Engine.AuditTrail.ReadAsync(new EntryCopier(new AppendEntriesRequest()), index, index, CancellationToken.None);
    }

    [Fact]
    public async Task Appends_AfterALargeOneTimedOut_AreSmallUntilTheFollowerHasCaughtUp()
    {
        var link = new NarrowLink();
        using var sender = new AppendSender(new PeerIdentity(2, Guid.Empty, PeerAddress.Parse("node-2:1")), link, new TracedEntries(), () => 1);
        var entries = Enumerable.Repeat(new BinaryLogEntry { Term = 1, Content = new byte[1_000] }, 500).ToArray();
        await SendAsync(prevIndex: 0, []);

        await FluentActions.Awaiting(() => SendAsync(prevIndex: 0, entries)).Should().ThrowAsync<RpcException>();
        sender.Link.IsAlive.Should().BeTrue("the log must be kept for the next attempt");
        await SendAsync(prevIndex: 0, entries);

        (link.ReceivedCount, sender.MatchIndex).Should().Be((entries.Length, entries.Length));
        await FluentActions.Awaiting(() => SendAsync(entries.Length, entries)).Should().ThrowAsync<RpcException>("requests have their full size again");

        Task SendAsync(long prevIndex, BinaryLogEntry[] list) =>
            sender.SendAsync<BinaryLogEntry, BinaryLogEntry[]>(1, list, prevIndex, 1, commitIndex: prevIndex + list.Length, CancellationToken.None);
    }

    /// <summary>A follower for which every request above 64 KiB times out.</summary>
    private sealed class NarrowLink : IPeerCalls
    {
        public int ReceivedCount { get; private set; }

        public Task<AppendEntriesResponse> AppendEntriesAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
        {
            if (request.CalculateSize() > 64 << 10)
            {
                return Task.FromException<AppendEntriesResponse>(new RpcException(new Status(StatusCode.DeadlineExceeded, "too slow")));
            }

            request.PrevIndex.Should().Be(ReceivedCount);
            ReceivedCount += request.Entries.Count;
            return Task.FromResult(new AppendEntriesResponse { Term = request.Term, Outcome = AppendOutcome.ReplicatedWithLeaderTerm });
        }

        public Task<ReadIndexResponse> ReadIndexAsync(long term, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<ProposeResponse> ProposeAsync(ProposeRequest request, TimeSpan deadline, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
