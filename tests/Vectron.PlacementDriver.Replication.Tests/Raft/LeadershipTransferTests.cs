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
    private static readonly RaftTimings Patient = TestCluster.Timings with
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
        await using var cluster = await TestCluster.StartAsync(size, options => options with { Timings = Patient });
        await cluster.PutAsync(5);
        var old = cluster.Leader;
        var term = old.Raft.LeadershipTerm;

        using var sooner = new CancellationTokenSource(Patient.ElectionTimeoutMin);
        (await old.Raft.LeadershipTransfer.RunAsync(sooner.Token)).Should().BeTrue("the successor starts an election, and the old leader votes for it");

        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(old);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1, "the first election was won");
        await cluster.PutAsync(1, "after");
    }

    [Fact]
    public async Task Transfer_ThereAndBack_LeavesEveryNodeAbleToLead()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        for (var turn = 0; turn < 4; turn++)
        {
            var old = cluster.Leader;
            using var limit = new CancellationTokenSource(Until.Limit);
            (await old.Raft.LeadershipTransfer.TransferAsync(limit.Token)).Should().BeTrue();
            await cluster.WaitForLeaderAsync();
            cluster.Leader.Should().NotBeSameAs(old);
            await cluster.PutAsync(3, $"turn{turn}-");
        }

        await cluster.WaitUntilInSyncAsync();
        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 12);
    }

    [Fact]
    public async Task Transfer_RequestedTwiceConcurrently_HappensOnce()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (old, term) = (cluster.Leader, cluster.Leader.Raft.LeadershipTerm);
        using var limit = new CancellationTokenSource(Until.Limit);

        var transfers = Enumerable.Range(0, 4).Select(_ => old.Raft.LeadershipTransfer.TransferAsync(limit.Token)).ToArray();

        (await Task.WhenAll(transfers)).Should().AllBeEquivalentTo(true);
        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(old);
        cluster.Leader.Raft.LeadershipTerm.Should().Be(term + 1);
        await cluster.PutAsync(3);
    }

    [Fact]
    public async Task HandOver_WhileAnotherTransferIsCancelled_StillSucceeds()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (old, stall) = (cluster.Leader, new Stall());
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.Before = method => method == "AppendEntries" ? stall.Wait() : Task.CompletedTask;
        }

        await stall.Entered;
        using var impatient = new CancellationTokenSource();
        using var limit = new CancellationTokenSource(Until.Limit);
        var givenUp = old.Raft.LeadershipTransfer.TransferAsync(impatient.Token);
        var stop = old.Raft.LeadershipTransfer.RunAsync(limit.Token);
        await impatient.CancelAsync();
        (await givenUp).Should().BeFalse();
        stall.Release();

        (await stop).Should().BeTrue();
    }

    [Fact]
    public async Task Transfer_UnderWrites_LeavesNoOutcomeUnknown()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var old = cluster.Leader;
        var outcomes = new ConcurrentQueue<ReplicationOutcome>();
        var writers = Enumerable.Range(0, 8).Select(writer => Task.Run(async () =>
        {
            var outcome = ReplicationOutcome.IndexApplied;
            for (var i = 0; outcome == ReplicationOutcome.IndexApplied; i++)
            {
                var payload = $"w{writer}-{i}=1";
                outcome = await old.Raft.ReplicateAsync(
                    Encoding.UTF8.GetBytes(payload), old.Raft.LeadershipTerm, new Proposal(payload), CancellationToken.None);
                outcomes.Enqueue(outcome);
            }
        })).ToArray();
        await Until.True(() => outcomes.Count > 50);

        using var limit = new CancellationTokenSource(Until.Limit);
        (await old.Raft.LeadershipTransfer.TransferAsync(limit.Token)).Should().BeTrue();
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
        var old = cluster.Leader;
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.Before = method => method == "StandForElection"
                ? throw Lost() : Task.CompletedTask;
        }

        using var limit = new CancellationTokenSource(Until.Limit);
        (await old.Raft.LeadershipTransfer.RunAsync(limit.Token)).Should().BeTrue("a follower's election timeout elects the next leader");

        await cluster.WaitForLeaderAsync();
        old.Log.Lines.Should().Contain(line => line.Contains("did not start an election at once", StringComparison.Ordinal));
        await cluster.PutAsync(1);
    }

    [Fact]
    public async Task Transfer_WhenTheSuccessorDies_LetsTheOldLeaderBeElectedAgain()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var old = cluster.Leader;
        var (successor, late) = (cluster.Followers.First(), cluster.Followers.Last());
        late.Faults.Before = method => method == "AppendEntries" ? throw Lost() : Task.CompletedTask;
        await cluster.PutAsync(1);
        successor.Faults.Before = method =>
        {
            if (method == "StandForElection")
            {
                cluster.SetIsolated(successor, true);
                throw Lost();
            }

            return Task.CompletedTask;
        };

        // Use the node's lifetime token, as after a failed snapshot, so that no caller cancels the wait.
        var transferred = await old.Raft.LeadershipTransfer.TransferAsync(old.Raft.Lifetime).WaitAsync(Until.Limit);

        transferred.Should().BeFalse();
        late.Faults.Before = null; // Reset only now: an append in flight could have let this node catch up.
        await Until.True(() => old.Raft.IsLeader);
        await cluster.PutAsync(1, "after");
    }

    [Fact]
    public async Task VoteAtOnce_WithOverlappingScopes_RestoresTheElectionTimeout()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var engine = cluster.Leader.Raft.Engine;
        var before = engine.ElectionTimeout;
        using var elections = new ElectionControl(engine);
        var (first, second) = (elections.VoteAtOnce(), elections.VoteAtOnce());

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

        (await AskToStandAsync(follower, leader, term - 1)).Should().BeFalse();
        (await AskToStandAsync(leader, follower, term)).Should().BeFalse("the node is the leader");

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

        (await AskToStandAsync(follower, leader, leader.Raft.LeadershipTerm)).Should().BeFalse();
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

    private static RpcException Lost() => new(new Status(StatusCode.Unavailable, "lost by the test"));

    private static async Task<bool> AskToStandAsync(TestNode node, TestNode caller, long term) =>
        (await node.Connect().StandForElectionAsync(new StandForElectionRequest { Term = term }, node.From(caller))).Standing;
}
