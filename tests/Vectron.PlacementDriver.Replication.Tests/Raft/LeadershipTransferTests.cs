using System.Collections.Concurrent;
using System.Text;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>
/// The leader hands its leadership to a follower, called the successor. The successor does not have to wait for an
/// election timeout, and every write gets a definite outcome.
/// </summary>
public sealed class LeadershipTransferTests
{
    // These timeouts are longer than any transfer in the tests, so no node starts an election by itself.
    private static readonly RaftTimings SlowTimings = TestCluster.Timings with
    {
        ElectionTimeoutMin = TimeSpan.FromSeconds(8),
        ElectionTimeoutMax = TimeSpan.FromSeconds(10),
        HeartbeatInterval = TimeSpan.FromMilliseconds(160),
    };

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [Trait("Category", "Long")]
    public async Task TransferBeforeShutdown_OnTheLeader_DoesNotWaitForAnElectionTimeout(int size)
    {
        await using var cluster = await TestCluster.StartAsync(size, options => options with { Timings = SlowTimings });
        await cluster.PutKeysAsync(5);
        var oldLeader = cluster.Leader;
        var term = oldLeader.Raft.LeadershipTerm;

        using var beforeElectionTimeout = new CancellationTokenSource(SlowTimings.ElectionTimeoutMin);
        (await oldLeader.Raft.LeadershipTransfer.TransferBeforeShutdownAsync(beforeElectionTimeout.Token)).Should().BeTrue("the successor starts an election, and the old leader votes for it");

        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1, "the successor wins the first election");
        await cluster.PutKeysAsync(1, "after");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Transfer_RepeatedSeveralTimes_ElectsANewLeaderEachTime()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        for (var round = 0; round < 4; round++)
        {
            var oldLeader = cluster.Leader;
            using var timeout = new CancellationTokenSource(TestWait.Timeout);
            (await oldLeader.Raft.LeadershipTransfer.TransferAsync(timeout.Token)).Should().BeTrue();
            await cluster.WaitForLeaderAsync();
            cluster.Leader.Should().NotBeSameAs(oldLeader);
            await cluster.PutKeysAsync(3, $"turn{round}-");
        }

        await cluster.WaitUntilInSyncAsync();
        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 12);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Transfer_RequestedSeveralTimesConcurrently_HappensOnce()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (oldLeader, term) = (cluster.Leader, cluster.Leader.Raft.LeadershipTerm);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);

        var transfers = Enumerable.Range(0, 4).Select(_ => oldLeader.Raft.LeadershipTransfer.TransferAsync(timeout.Token)).ToArray();

        (await Task.WhenAll(transfers)).Should().AllBeEquivalentTo(true);
        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1);
        await cluster.PutKeysAsync(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task TransferBeforeShutdown_WhenAConcurrentTransferIsCancelled_StillSucceeds()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (oldLeader, stall) = (cluster.Leader, new Stall());
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.BeforeCall = method => method == "AppendEntries" ? stall.WaitAsync() : Task.CompletedTask;
        }

        await stall.Entered;
        using var cancellation = new CancellationTokenSource();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        var cancelledTransfer = oldLeader.Raft.LeadershipTransfer.TransferAsync(cancellation.Token);
        var shutdownTransfer = oldLeader.Raft.LeadershipTransfer.TransferBeforeShutdownAsync(timeout.Token);
        await cancellation.CancelAsync();
        (await cancelledTransfer).Should().BeFalse();
        stall.Release();

        (await shutdownTransfer).Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task FindSuccessor_WithAStoppedTarget_DoesNotOfferAnotherNode()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (transfer, stopped) = (cluster.Leader.Raft.LeadershipTransfer, cluster.Followers.Last());
        var stoppedId = stopped.Raft.Local.Identity.NodeId;
        await stopped.StopAsync();

        (await transfer.FindSuccessorIdAsync(stoppedId, CancellationToken.None)).Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Transfer_DuringWrites_GivesEveryWriteADefiniteOutcome()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        var outcomes = new ConcurrentQueue<ReplicationOutcome>();
        var writers = Enumerable.Range(0, 8).Select(writer => Task.Run(async () =>
        {
            var outcome = ReplicationOutcome.IndexApplied;
            for (var i = 0; outcome == ReplicationOutcome.IndexApplied; i++)
            {
                var payload = $"w{writer}-{i}=1";
                outcome = await oldLeader.Raft.ReplicateAsync(
                    Encoding.UTF8.GetBytes(payload), oldLeader.Raft.LeadershipTerm, new ProposalContext(payload), CancellationToken.None);
                outcomes.Enqueue(outcome);
            }
        })).ToArray();
        await TestWait.UntilAsync(() => outcomes.Count > 50);

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await oldLeader.Raft.LeadershipTransfer.TransferAsync(timeout.Token)).Should().BeTrue();
        await Task.WhenAll(writers);

        outcomes.Should().OnlyContain(outcome => outcome != ReplicationOutcome.Unknown);
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.State.Values.Should().HaveCount(outcomes.Count(outcome => outcome == ReplicationOutcome.IndexApplied));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task TransferBeforeShutdown_WhenStandForElectionFails_FallsBackToTheElectionTimeout()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.BeforeCall = method => method == "StandForElection"
                ? throw CreateDroppedCallError() : Task.CompletedTask;
        }

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await oldLeader.Raft.LeadershipTransfer.TransferBeforeShutdownAsync(timeout.Token)).Should().BeTrue("a follower starts an election when its election timeout expires");

        await cluster.WaitForLeaderAsync();
        oldLeader.Log.Lines.Should().Contain(line => line.Contains("did not start an election at once", StringComparison.Ordinal));
        await cluster.PutKeysAsync(1);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Transfer_WhenTheSuccessorDies_LetsTheOldLeaderBeElectedAgain()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        var (successor, lagging) = (cluster.Followers.First(), cluster.Followers.Last());
        lagging.Faults.BeforeCall = method => method == "AppendEntries" ? throw CreateDroppedCallError() : Task.CompletedTask;
        await cluster.PutKeysAsync(1);
        successor.Faults.BeforeCall = method =>
        {
            if (method == "StandForElection")
            {
                cluster.SetIsolated(successor, true);
                throw CreateDroppedCallError();
            }

            return Task.CompletedTask;
        };

        // Pass the node's lifetime token, as production code does after a failed snapshot. Nothing cancels this token
        // during the test, so the transfer must end by itself.
        var transferred = await oldLeader.Raft.LeadershipTransfer.TransferAsync(oldLeader.Raft.Lifetime).WaitAsync(TestWait.Timeout);

        transferred.Should().BeFalse();

        // Stop dropping appends only now. Otherwise the lagging node could have caught up during the transfer.
        lagging.Faults.BeforeCall = null;
        await TestWait.UntilAsync(() => oldLeader.Raft.IsLeader);
        await cluster.PutKeysAsync(1, "after");
    }

    [Fact]
    public async Task AllowImmediateVoting_WithOverlappingScopes_RestoresTheElectionTimeout()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var engine = cluster.Leader.Raft.Engine;
        var originalTimeout = engine.ElectionTimeout;
        using var elections = new ElectionControl(engine);
        var (first, second) = (elections.AllowImmediateVoting(), elections.AllowImmediateVoting());

        first.Dispose();
        second.Dispose();

        engine.ElectionTimeout.Should().Be(originalTimeout);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task StandForElection_InAnOlderTermOrOnTheLeader_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        var term = leader.Raft.LeadershipTerm;

        (await RequestElectionAsync(follower, leader, term - 1)).Should().BeFalse();
        (await RequestElectionAsync(leader, follower, term)).Should().BeFalse("the node is the leader");

        leader.Raft.IsLeader.Should().BeTrue();
        leader.Raft.LeadershipTerm.Should().Be(term);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task StandForElection_OnAQuarantinedNode_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        await follower.Raft.QuarantineAsync(
            new StateMismatch(1, "00", "11"), CancellationToken.None);

        (await RequestElectionAsync(follower, leader, leader.Raft.LeadershipTerm)).Should().BeFalse();
    }

    [Fact]
    public async Task Quarantine_ThatCannotBePersisted_StillEndsLeadership()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var leader = cluster.Leader;
        // The node saves its quarantine in the file verdict.json. A directory with that name makes the write fail.
        _ = Directory.CreateDirectory(Path.Combine(leader.Folder, "verdict.json", "blocks-the-file"));

        var quarantine = () => leader.Raft.QuarantineAsync(new StateMismatch(1, "00", "11"), CancellationToken.None);

        await quarantine.Should().ThrowAsync<Exception>();
        leader.Raft.IsLeader.Should().BeFalse();
    }

    private static RpcException CreateDroppedCallError() => new(new Status(StatusCode.Unavailable, "dropped by the test"));

    private static async Task<bool> RequestElectionAsync(TestNode node, TestNode caller, long term) =>
        (await node.CreatePeerClient().StandForElectionAsync(new StandForElectionRequest { Term = term }, node.CreateHeadersFrom(caller))).Standing;
}
