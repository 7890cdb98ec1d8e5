using System.Collections.Concurrent;
using System.Text;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>
/// Leadership moves to the successor without an election timeout, and every write gets a definite outcome.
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
    public async Task HandOver_OfTheLeader_DoesNotWaitForAnElectionTimeout(int size)
    {
        await using var cluster = await TestCluster.StartAsync(size, options => options with { Timings = SlowTimings });
        await cluster.PutAsync(5);
        var oldLeader = cluster.Leader;
        var term = oldLeader.Raft.LeadershipTerm;

        using var beforeElectionTimeout = new CancellationTokenSource(SlowTimings.ElectionTimeoutMin);
        (await oldLeader.Raft.LeadershipTransfer.RunAsync(beforeElectionTimeout.Token)).Should().BeTrue("the successor starts an election, and the old leader votes for it");

        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1, "the first election was won");
        await cluster.PutAsync(1, "after");
    }

    [Fact]
    public async Task Transfer_ThereAndBack_LeavesEveryNodeAbleToLead()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        for (var turn = 0; turn < 4; turn++)
        {
            var oldLeader = cluster.Leader;
            using var limit = new CancellationTokenSource(Until.Limit);
            (await oldLeader.Raft.LeadershipTransfer.TransferAsync(limit.Token)).Should().BeTrue();
            await cluster.WaitForLeaderAsync();
            cluster.Leader.Should().NotBeSameAs(oldLeader);
            await cluster.PutAsync(3, $"turn{turn}-");
        }

        await cluster.WaitUntilInSyncAsync();
        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 12);
    }

    [Fact]
    public async Task Transfer_RequestedTwiceConcurrently_HappensOnce()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (oldLeader, term) = (cluster.Leader, cluster.Leader.Raft.LeadershipTerm);
        using var limit = new CancellationTokenSource(Until.Limit);

        var transfers = Enumerable.Range(0, 4).Select(_ => oldLeader.Raft.LeadershipTransfer.TransferAsync(limit.Token)).ToArray();

        (await Task.WhenAll(transfers)).Should().AllBeEquivalentTo(true);
        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1);
        await cluster.PutAsync(3);
    }

    [Fact]
    public async Task HandOver_WhileAnotherTransferIsCancelled_StillSucceeds()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (oldLeader, stall) = (cluster.Leader, new Stall());
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.Before = method => method == "AppendEntries" ? stall.Wait() : Task.CompletedTask;
        }

        await stall.Entered;
        using var cancellation = new CancellationTokenSource();
        using var limit = new CancellationTokenSource(Until.Limit);
        var cancelledTransfer = oldLeader.Raft.LeadershipTransfer.TransferAsync(cancellation.Token);
        var shutdownTransfer = oldLeader.Raft.LeadershipTransfer.RunAsync(limit.Token);
        await cancellation.CancelAsync();
        (await cancelledTransfer).Should().BeFalse();
        stall.Release();

        (await shutdownTransfer).Should().BeTrue();
    }

    [Fact]
    public async Task Transfer_UnderWrites_LeavesNoOutcomeUnknown()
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
                    Encoding.UTF8.GetBytes(payload), oldLeader.Raft.LeadershipTerm, new Proposal(payload), CancellationToken.None);
                outcomes.Enqueue(outcome);
            }
        })).ToArray();
        await Until.True(() => outcomes.Count > 50);

        using var limit = new CancellationTokenSource(Until.Limit);
        (await oldLeader.Raft.LeadershipTransfer.TransferAsync(limit.Token)).Should().BeTrue();
        await Task.WhenAll(writers);

        outcomes.Should().OnlyContain(outcome => outcome != ReplicationOutcome.Unknown);
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.State.Values.Should().HaveCount(outcomes.Count(outcome => outcome == ReplicationOutcome.IndexApplied));
    }

    [Fact]
    public async Task HandOver_WhenStandForElectionFails_FallsBackToTheElectionTimeout()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.Before = method => method == "StandForElection"
                ? throw LostCall() : Task.CompletedTask;
        }

        using var limit = new CancellationTokenSource(Until.Limit);
        (await oldLeader.Raft.LeadershipTransfer.RunAsync(limit.Token)).Should().BeTrue("a follower's election timeout elects the next leader");

        await cluster.WaitForLeaderAsync();
        oldLeader.Log.Lines.Should().Contain(line => line.Contains("did not start an election at once", StringComparison.Ordinal));
        await cluster.PutAsync(1);
    }

    [Fact]
    public async Task Transfer_WhenTheSuccessorDies_LetsTheOldLeaderBeElectedAgain()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        var (successor, lagging) = (cluster.Followers.First(), cluster.Followers.Last());
        lagging.Faults.Before = method => method == "AppendEntries" ? throw LostCall() : Task.CompletedTask;
        await cluster.PutAsync(1);
        successor.Faults.Before = method =>
        {
            if (method == "StandForElection")
            {
                cluster.SetIsolated(successor, true);
                throw LostCall();
            }

            return Task.CompletedTask;
        };

        // Use the node's lifetime token, as after a failed snapshot, so that no caller cancels the wait.
        var transferred = await oldLeader.Raft.LeadershipTransfer.TransferAsync(oldLeader.Raft.Lifetime).WaitAsync(Until.Limit);

        transferred.Should().BeFalse();
        lagging.Faults.Before = null; // Reset only now: an append in flight could have let this node catch up.
        await Until.True(() => oldLeader.Raft.IsLeader);
        await cluster.PutAsync(1, "after");
    }

    [Fact]
    public async Task VoteAtOnce_WithOverlappingScopes_RestoresTheElectionTimeout()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var engine = cluster.Leader.Raft.Engine;
        var before = engine.ElectionTimeout;
        using var elections = new ElectionControl(engine);
        var (first, second) = (elections.VoteImmediately(), elections.VoteImmediately());

        first.Dispose();
        second.Dispose();

        engine.ElectionTimeout.Should().Be(before);
    }

    [Fact]
    public async Task StandForElection_InAnotherTerm_ChangesNothing()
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
    public async Task StandForElection_OfANodeWhoseStateDiffers_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        await follower.Raft.QuarantineAsync(
            new StateMismatch(1, "00", "11"), CancellationToken.None);

        (await RequestElectionAsync(follower, leader, leader.Raft.LeadershipTerm)).Should().BeFalse();
    }

    [Fact]
    public async Task Quarantine_ThatCannotBeRecorded_StillEndsLeadership()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = cluster.Leader;
        _ = Directory.CreateDirectory(Path.Combine(leader.Folder, "verdict.json", "in the way"));

        var quarantine = () => leader.Raft.QuarantineAsync(new StateMismatch(1, "00", "11"), CancellationToken.None);

        await quarantine.Should().ThrowAsync<Exception>();
        leader.Raft.IsLeader.Should().BeFalse();
    }

    private static RpcException LostCall() => new(new Status(StatusCode.Unavailable, "lost by the test"));

    private static async Task<bool> RequestElectionAsync(TestNode node, TestNode caller, long term) =>
        (await node.Connect().StandForElectionAsync(new StandForElectionRequest { Term = term }, node.From(caller))).Standing;
}
