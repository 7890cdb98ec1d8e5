using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests how a member's removal affects that member and the leader.</summary>
public sealed class MemberRemovalTests
{
    [Fact]
    public async Task RemoveMember_OfAFollower_IsNoticedByThatFollower()
    {
        await using var cluster = new TestCluster(3, TestCluster.SteadyExceptThird);
        cluster.Nodes[0].Faults.DropPreVotes();
        cluster.Nodes[1].Faults.DropPreVotes();
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var removed = cluster.Nodes[2];

        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);

        await TestWait.UntilAsync(() => removed.Raft.Engine.WasRemoved);
        cluster.Leader.Raft.Engine.Members.Should().HaveCount(2);
        (await cluster.Leader.PutAsync("after", "1")).Should().NotBeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task RemoveMember_OfAStoppedNode_IsNoticedByThatNodeAfterItRestarts()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var removed = cluster.Followers.First();
        await removed.StopAsync();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);

        await removed.StartAsync();

        await TestWait.UntilAsync(() => removed.Raft.Engine.WasRemoved);
        removed.Raft.IsLeader.Should().BeFalse();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task AddMember_OfARemovedNode_MakesItAMemberAgain()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var readmitted = cluster.Followers.First();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await cluster.Leader.Raft.Membership.RemoveAsync(readmitted.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        await TestWait.UntilAsync(() => readmitted.Raft.Engine.WasRemoved);
        await cluster.PutKeysAsync(5);

        (await cluster.Leader.Raft.Membership.AddAsync(readmitted.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        await cluster.WaitUntilInSyncAsync();

        await TestWait.UntilAsync(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        readmitted.State.Values.Should().HaveCount(5);
        await TestWait.UntilAsync(() => !readmitted.Raft.Engine.WasRemoved);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task RemoveMember_FromAClusterOfTwo_IsNoticedByTheRemovedNode()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(3);
        var (first, removed) = (cluster.Followers.First(), cluster.Followers.Last());
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await cluster.Leader.Raft.Membership.RemoveAsync(first.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);

        // The cluster now has two members. Remove the remaining follower.
        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);

        await TestWait.UntilAsync(() => removed.Raft.Engine.WasRemoved);
        (await cluster.Leader.PutAsync("after", "1")).Should().NotBeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Append_ToARemovedMember_NeitherFailsNorCountsTowardACommit()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = cluster.Leader.Raft;
        var member = leader.Engine.Members.First(candidate => candidate.IsRemote);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await leader.Membership.RemoveAsync(member.Identity.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        var (term, lastIndex) = (leader.Engine.LeadershipTerm, leader.Engine.AuditTrail.LastEntryIndex);

        var response = await member.AppendEntriesAsync<BinaryLogEntry, BinaryLogEntry[]>(
            term, [new() { Content = default, Term = term }], lastIndex, term, lastIndex, timeout.Token);

        // The response reports success, but its last index excludes the new entry, so it cannot help to commit it.
        response.Term.Should().Be(term);
        response.Value.Should().Be(new ReplicationStatus { Result = HeartbeatResult.Replicated, LastIndex = lastIndex });
    }
}
