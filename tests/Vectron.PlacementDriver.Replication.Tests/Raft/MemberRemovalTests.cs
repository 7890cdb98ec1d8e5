using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests how a member's removal affects that member and the leader.</summary>
public sealed class MemberRemovalTests
{
    [Fact]
    public async Task RemoveMember_OfAFollower_IsNoticedByThatFollower()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(3);
        await cluster.WaitUntilInSyncAsync();
        var removed = cluster.Followers.First();

        using var limit = new CancellationTokenSource(Until.Limit);
        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);

        await Until.True(() => removed.Raft.Engine.WasRemoved);
        cluster.Leader.Raft.Engine.Members.Should().HaveCount(2);
        (await cluster.Leader.PutAsync("after", "1")).Should().NotBeNull();
    }

    [Fact]
    public async Task RemoveMember_WhileItIsDown_IsNoticedWhenItComesBack()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var removed = cluster.Followers.First();
        await removed.StopAsync();
        using var limit = new CancellationTokenSource(Until.Limit);
        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);

        await removed.StartAsync();

        await Until.True(() => removed.Raft.Engine.WasRemoved);
        removed.Raft.IsLeader.Should().BeFalse();
    }

    [Fact]
    public async Task AddMember_OfARemovedNode_ReadmitsIt()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var moved = cluster.Followers.First();
        using var limit = new CancellationTokenSource(Until.Limit);
        (await cluster.Leader.Raft.Membership.RemoveAsync(moved.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);
        await Until.True(() => moved.Raft.Engine.WasRemoved);
        await cluster.PutAsync(5);

        (await cluster.Leader.Raft.Membership.AddAsync(moved.Raft.Local.Identity, limit.Token)).Should().Be(MemberChangeOutcome.Done);
        await cluster.WaitUntilInSyncAsync();

        await Until.True(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        moved.State.Values.Should().HaveCount(5);
        await Until.True(() => !moved.Raft.Engine.WasRemoved);
    }

    [Fact]
    public async Task RemoveMember_FromAClusterOfTwo_IsNoticedByTheRemovedNode()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(3);
        var (first, removed) = (cluster.Followers.First(), cluster.Followers.Last());
        using var limit = new CancellationTokenSource(Until.Limit);
        (await cluster.Leader.Raft.Membership.RemoveAsync(first.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);

        (await cluster.Leader.Raft.Membership.RemoveAsync(removed.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);

        await Until.True(() => removed.Raft.Engine.WasRemoved);
        (await cluster.Leader.PutAsync("after", "1")).Should().NotBeNull();
    }

    [Fact]
    public async Task Append_ToAMemberRemovedDuringTheRound_NeitherFailsNorCommits()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = cluster.Leader.Raft;
        var member = leader.Engine.Members.First(one => one.IsRemote);
        using var limit = new CancellationTokenSource(Until.Limit);
        (await leader.Membership.RemoveAsync(member.Identity.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);
        var (term, last) = (leader.Engine.LeadershipTerm, leader.Engine.AuditTrail.LastEntryIndex);

        var answer = await member.AppendEntriesAsync<BinaryLogEntry, BinaryLogEntry[]>(
            term, [new() { Content = default, Term = term }], last, term, last, limit.Token);

        answer.Term.Should().Be(term);
        answer.Value.Should().Be(new ReplicationStatus { Result = HeartbeatResult.Replicated, LastIndex = last });
    }
}
