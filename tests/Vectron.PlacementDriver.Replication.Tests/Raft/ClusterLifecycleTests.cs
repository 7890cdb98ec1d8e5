using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Basic life cycle of a cluster: starting, writing, losing a node and restarting.</summary>
public sealed class ClusterLifecycleTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Leader_WhoseOnlyRunningFollowerIsSlowOnce_RemainsLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, follower) = (cluster.Leader, cluster.Followers.First());
        await cluster.Followers.Last().StopAsync();
        await cluster.PutKeysAsync(1, "before");
        var term = leader.Raft.LeadershipTerm;
        var delay = TestCluster.Timings.ElectionTimeoutMin * 0.7;
        var appendCount = 0;
        follower.Faults.BeforeCall = method => method == "AppendEntries" && Interlocked.Increment(ref appendCount) == 1
            ? Task.Delay(delay) : Task.CompletedTask;

        (await leader.PutAsync("meanwhile", "1")).Should().NotBeNull("one slow flush must not end the leadership");

        appendCount.Should().BePositive();
        leader.Raft.LeadershipTerm.Should().Be(term);
        leader.Raft.IsLeader.Should().BeTrue();
    }

    [Fact]
    public async Task Put_OnASingleNodeCluster_SurvivesARestart()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        await cluster.PutKeysAsync(10);

        await cluster.Nodes[0].RestartAsync();
        await cluster.WaitForLeaderAsync();

        cluster.Leader.State.Values.Should().HaveCount(10);
    }

    [Fact]
    public async Task Restart_OfASingleNodeCluster_StartsANewLeaderTerm()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var firstTerm = cluster.Leader.Raft.LeadershipTerm;

        await cluster.Nodes[0].RestartAsync();
        await cluster.WaitForLeaderAsync();

        firstTerm.Should().BePositive();
        cluster.Leader.Raft.LeadershipTerm.Should().BeGreaterThan(firstTerm);
    }

    [Fact]
    public async Task Put_OnThreeNodes_ReachesAllNodes()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);

        await cluster.PutKeysAsync(50);
        await cluster.WaitUntilInSyncAsync();

        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 50);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Put_AfterTheLeaderStopped_SucceedsUnderTheNextLeader()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(10, "before");
        var oldLeader = cluster.Leader;

        await oldLeader.StopAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(10, "after");
        await oldLeader.StartAsync();
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 20);
    }

    [Fact]
    public async Task Replicate_OnAFollower_AppendsNothing()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var follower = cluster.Followers.First();
        var lastIndex = follower.Raft.LastIndex;

        var outcome = await follower.Raft.ReplicateAsync(new byte[] { 1 }, follower.Raft.Term, context: null, CancellationToken.None);

        outcome.Should().Be(ReplicationOutcome.NotLeader);
        follower.Raft.LastIndex.Should().Be(lastIndex);
    }

    [Fact]
    public async Task TransferBeforeShutdown_OnTheLeader_MakesAnotherNodeLeader()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        await cluster.PutKeysAsync(5);
        var oldLeader = cluster.Leader;

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await oldLeader.Raft.LeadershipTransfer.TransferBeforeShutdownAsync(timeout.Token)).Should().BeTrue();

        oldLeader.Raft.IsLeader.Should().BeFalse();
        await cluster.WaitForLeaderAsync();
        cluster.Leader.Should().NotBeSameAs(oldLeader);
        (await cluster.Leader.PutAsync("next", "1")).Should().NotBeNull();
    }

    [Fact]
    [Trait("Subject", "Consensus")]
    public async Task Replicate_OfAnEntryThatCannotBeApplied_FailsTheNodeAndEndsLeadership()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var raft = cluster.Leader.Raft;

        var outcome = await raft.ReplicateAsync("poison"u8.ToArray(), raft.LeadershipTerm, context: null, CancellationToken.None);

        outcome.Should().Be(ReplicationOutcome.Unknown);
        (await raft.Failure.WaitAsync(TestWait.Timeout)).ToString().Should().Contain("this entry cannot be applied");
        raft.IsLeader.Should().BeFalse();
    }
}
