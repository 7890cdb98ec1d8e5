using DotNext.Net.Cluster;
using Grpc.Core;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests membership changes, and how a leader confirms its leadership before it serves a read.</summary>
public sealed class MembershipTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task AddMember_WhenTheNewNodeMissesTheMemberList_StillAllowsAnElection()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var first = cluster.Nodes[0];
        await cluster.PutKeysAsync(3);
        var ports = FreePorts.Take(3);
        await using var second = new TestNode(first.Options with
        {
            NodeId = 2,
            InitialMembers = [.. ports.Select((port, i) => new InitialMember((ulong)i + 2, PeerAddress.Parse($"localhost:{port}")))],
        });
        await second.StartAsync();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);

        // Let the new node catch up, but drop the next entry, which is the member list. The only existing member
        // commits that entry on its own.
        var lastIndex = first.Raft.LastIndex;
        second.Faults.BeforeCall = method => method == "AppendEntries" && first.Raft.LastIndex > lastIndex + 1
            ? throw new RpcException(new Status(StatusCode.Unavailable, "dropped by the test")) : Task.CompletedTask;
        (await first.Raft.Membership.AddAsync(second.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        await first.StopAsync();
        second.Raft.Local.IsAdmitted.Should().BeFalse("the new node never received the member list");
        second.Faults.BeforeCall = null;

        await first.StartAsync();

        await TestWait.UntilAsync(() => first.Raft.IsLeader || second.Raft.IsLeader);
        await TestWait.UntilAsync(() => second.Raft.Local.IsAdmitted && second.State.Values.Count == 3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task RemoveMember_AfterAnInterruptedAddition_KeepsTheNewMember()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (leader, removed) = (cluster.Leader, cluster.Followers.First());
        await using var fourth = new TestNode(leader.Options with
        {
            NodeId = 4,
            InitialMembers = [.. leader.Options.InitialMembers.Take(2), new InitialMember(4, PeerAddress.Parse($"localhost:{FreePorts.Take()}"))],
        });
        await fourth.StartAsync();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);

        // Adding a member writes three entries, and the last is the member list. The caller cancels while only the
        // leader has that entry.
        var (memberListIndex, stall) = (leader.Raft.LastIndex + 3, new Stall());
        foreach (var follower in cluster.Followers)
        {
            follower.Faults.BeforeCall = method => method == "AppendEntries" && leader.Raft.LastIndex >= memberListIndex ? stall.WaitAsync() : Task.CompletedTask;
        }

        using var cancellation = new CancellationTokenSource();
        var addTask = leader.Raft.Membership.AddAsync(fourth.Raft.Local.Identity, cancellation.Token);
        await TestWait.UntilAsync(() => leader.Raft.LastIndex == memberListIndex);
        await cancellation.CancelAsync();
        await ((Func<Task>)(() => addTask)).Should().ThrowAsync<OperationCanceledException>();

        var removeTask = leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, timeout.Token);
        await TestWait.UntilAsync(() => leader.Raft.LastIndex > memberListIndex);
        stall.Release();

        (await removeTask).Should().Be(MemberChangeOutcome.Done);
        leader.Raft.Local.Members.SortedMembers.Select(member => member.NodeId).Should().Equal(
            new ulong[] { 1, 2, 3, 4 }.Except([removed.Options.NodeId]), "the removal must not undo the interrupted addition");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task RemoveMember_CalledOnAFollowerOrWithAnUnknownId_ReportsTheReason()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);

        (await cluster.Followers.First().Raft.Membership.RemoveAsync(1, timeout.Token)).Should().Be(MemberChangeOutcome.NotLeader);
        (await cluster.Leader.Raft.Membership.RemoveAsync(9, timeout.Token)).Should().Be(MemberChangeOutcome.UnknownNode);
    }

    [Fact]
    public async Task ProveLeadership_OnEachNode_ReturnsAnIndexOnlyOnTheLeader()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        await cluster.PutKeysAsync(3);

        var readIndex = await cluster.Leader.Raft.ProveLeadershipAsync(witness: default, CancellationToken.None);

        readIndex.Should().Be(cluster.Leader.Raft.CommitIndex);
        foreach (var follower in cluster.Followers)
        {
            (await follower.Raft.ProveLeadershipAsync(witness: default, CancellationToken.None)).Should().BeNull();
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    [Trait("Subject", "Consensus")]
    public async Task ProveLeadership_OfAPartitionedLeader_ReturnsNoIndex()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var oldLeader = cluster.Leader;
        foreach (var node in cluster.Followers)
        {
            node.Faults.ShouldDropAllCalls = true;
        }

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await oldLeader.Raft.ProveLeadershipAsync(witness: default, timeout.Token)).Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ProveLeadership_WhileFollowerDisksStall_DoesNotWaitForTheDisks()
    {
        var stall = new Stall();
        var isStalling = false;
        await using var cluster = new TestCluster(3);
        foreach (var node in cluster.Nodes)
        {
            node.BeforeFlush = _ => isStalling ? stall.WaitAsync() : Task.CompletedTask;
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitForLeaderAsync();
        var leader = cluster.Leader;
        isStalling = true;
        var write = leader.PutAsync("key", "value");
        await stall.Entered;

        var readIndex = await leader.Raft.ProveLeadershipAsync(witness: default, CancellationToken.None);

        (readIndex, write.IsCompleted).Should().Be((leader.Raft.CommitIndex, false));
        isStalling = false;
        stall.Release();
        await write;
    }

    [Fact]
    public async Task ProveLeadership_WhenAFollowerConfirmedTheCurrentTerm_ContactsNoOtherMember()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var leader = cluster.Leader.Raft;
        var follower = cluster.Followers.First();

        // The calls are held, not dropped, because a failed heartbeat would end the leadership.
        var calls = new Stall();
        foreach (var node in cluster.Followers)
        {
            node.Faults.BeforeCall = _ => calls.WaitAsync();
        }

        var readIndex = await leader.ProveLeadershipAsync(
            new TermWitness(follower.Options.NodeId, leader.LeadershipTerm), CancellationToken.None);
        calls.Release();

        readIndex.Should().Be(leader.CommitIndex);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task ProveLeadership_WhenAFollowerConfirmedADifferentTerm_IgnoresThatConfirmation()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = cluster.Leader.Raft;
        var follower = cluster.Followers.First();
        foreach (var node in cluster.Followers)
        {
            node.Faults.ShouldDropAllCalls = true;
        }

        var readIndex = await leader.ProveLeadershipAsync(
            new TermWitness(follower.Options.NodeId, leader.LeadershipTerm + 1), CancellationToken.None);

        readIndex.Should().BeNull();
    }

    [Fact]
    [Trait("Subject", "Consensus")]
    public async Task Replicate_WithTheTermOfAnEarlierLeadership_AppendsNothing()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var raft = cluster.Leader.Raft;
        await cluster.PutKeysAsync(1);
        var lastIndex = raft.LastIndex;

        var outcome = await raft.ReplicateAsync("a=1"u8.ToArray(), raft.LeadershipTerm - 1, context: null, CancellationToken.None);

        outcome.Should().Be(ReplicationOutcome.NotLeader);
        raft.LastIndex.Should().Be(lastIndex);
    }

    [Fact]
    public async Task Call_ToAStoppedMember_ThrowsTheExceptionsThatDotNextExpects()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var stopped = cluster.Followers.First();
        var leader = cluster.Leader;
        await stopped.StopAsync();
        var member = leader.Raft.Engine.Members.Single(other => other.Identity.NodeId == stopped.Options.NodeId);
        using var cancelled = new CancellationTokenSource();
        await cancelled.CancelAsync();

        var callStoppedMember = () => member.VoteAsync(0, 0, 0, CancellationToken.None);
        var callWithCancelledToken = () => member.VoteAsync(0, 0, 0, cancelled.Token);

        await callStoppedMember.Should().ThrowAsync<MemberUnavailableException>();
        (await callWithCancelledToken.Should().ThrowAsync<OperationCanceledException>()).Which.CancellationToken.Should().Be(cancelled.Token);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(7)]
    public async Task Start_OfAClusterOfAnUnsupportedSize_FailsWithTheReason(int size)
    {
        await using var cluster = new TestCluster(size);

        var act = cluster.Nodes[0].StartAsync;

        (await act.Should().ThrowAsync<ArgumentException>()).Which.Message.Should().Contain($"not {size}");
    }
}
