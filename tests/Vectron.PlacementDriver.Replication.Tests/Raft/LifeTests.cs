using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Basic life cycle of a cluster: starting, writing, losing a node and restarting.</summary>
public sealed class LifeTests
{
    [Fact]
    public async Task Leader_WhoseOnlyFollowerIsSlowOnce_RemainsLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        await cluster.Followers.Last().StopAsync();
        await cluster.PutAsync(1, "before");
        var term = leader.Raft.LeadershipTerm;
        var delay = TestCluster.Timings.ElectionTimeoutMin * 0.7;
        var appendCount = 0;
        follower.Faults.Before = method => method == "AppendEntries" && Interlocked.Increment(ref appendCount) == 1
            ? Task.Delay(delay) : Task.CompletedTask;

        (await leader.PutAsync("meanwhile", "1")).Should().NotBeNull("one slow flush must not end the leadership");

        appendCount.Should().BePositive();
        leader.Raft.LeadershipTerm.Should().Be(term);
        leader.Raft.IsLeader.Should().BeTrue();
    }

    [Fact]
    public async Task Put_OnALoneNode_SurvivesARestart()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await cluster.PutAsync(10);

        await cluster.Nodes[0].RestartAsync();
        await cluster.WaitForLeaderAsync();

        cluster.Leader.State.Values.Should().HaveCount(10);
    }

    [Fact]
    public async Task Start_OfALoneNode_LeadsInANewTermEachTime()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var first = cluster.Leader.Raft.LeadershipTerm;

        await cluster.Nodes[0].RestartAsync();
        await cluster.WaitForLeaderAsync();

        first.Should().BePositive();
        cluster.Leader.Raft.LeadershipTerm.Should().BeGreaterThan(first);
    }

    [Fact]
    public async Task Put_OnThreeNodes_ReachesAllNodes()
    {
        await using var cluster = await TestCluster.StartAsync(3);

        await cluster.PutAsync(50);
        await cluster.WaitUntilInSyncAsync();

        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 50);
    }

    [Fact]
    public async Task Put_AfterTheLeaderStopped_SucceedsUnderTheNextLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(10, "before");
        var oldLeader = cluster.Leader;

        await oldLeader.StopAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutAsync(10, "after");
        await oldLeader.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 20);
    }

    [Fact]
    public async Task Replicate_OnAFollower_AppendsNothing()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var follower = cluster.Followers.First();
        var last = follower.Raft.LastIndex;

        var outcome = await follower.Raft.ReplicateAsync(new byte[] { 1 }, follower.Raft.Term, context: null, CancellationToken.None);

        outcome.Should().Be(ReplicationOutcome.NotLeader);
        follower.Raft.LastIndex.Should().Be(last);
    }

    [Fact]
    public async Task HandOver_OfTheLeader_MakesAnotherNodeLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(5);
        var oldLeader = cluster.Leader;

        using var limit = new CancellationTokenSource(Until.Limit);
        (await oldLeader.Raft.LeadershipTransfer.RunAsync(limit.Token)).Should().BeTrue();

        oldLeader.Raft.IsLeader.Should().BeFalse();
        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        (await cluster.Leader.PutAsync("next", "1")).Should().NotBeNull();
    }

    [Fact]
    public async Task Broken_AfterAnEntryThatCannotBeApplied_ReportsTheFailure()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var raft = cluster.Leader.Raft;

        var outcome = await raft.ReplicateAsync("poison"u8.ToArray(), raft.LeadershipTerm, context: null, CancellationToken.None);

        outcome.Should().Be(ReplicationOutcome.Unknown);
        (await raft.Broken.WaitAsync(Until.Limit)).ToString().Should().Contain("this entry cannot be applied");
        raft.IsLeader.Should().BeFalse();
    }
}
