using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests members that restart at a different address.</summary>
public sealed class MovedNodeTests
{
    [Fact]
    public async Task Start_OfALoneNodeAtANewAddress_UpdatesTheMemberList()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.PutAsync(3);
        await node.StopAsync();

        node.MoveTo(FreePorts.Take());
        await node.StartAsync();

        await Until.True(() => node.Raft.Local.FormerAddress is null && node.Raft.IsLeader);
        node.Raft.Local.Members.Find(1).Should().Be(node.Raft.Local.Identity);
        node.State.Values.Should().HaveCount(3);
    }

    [Fact]
    public async Task Start_OfAFollowerAtANewAddress_RejoinsAfterRemovalAndAddition()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var moved = cluster.Followers.First();
        await moved.StopAsync();
        moved.MoveTo(FreePorts.Take());
        await moved.StartAsync();
        await cluster.PutAsync(3);
        using var limit = new CancellationTokenSource(Until.Limit);

        moved.Raft.Local.FormerAddress.Should().NotBeNull("the member list still has the old address");
        (await cluster.Leader.Raft.Membership.RemoveAsync(moved.Options.NodeId, limit.Token)).Should().Be(MemberChangeOutcome.Done);
        (await cluster.Leader.Raft.Membership.AddAsync(moved.Raft.Local.Identity, limit.Token)).Should().Be(MemberChangeOutcome.Done);

        await cluster.WaitUntilInSyncAsync();
        await Until.True(() => moved.Raft is { Engine.WasRemoved: false, Leader: not null, Local.FormerAddress: null });
        moved.State.Values.Should().HaveCount(3);
    }

    [Fact]
    public async Task Start_OfAMovedNodeThatBecomesLeader_PublishesItsNewAddress()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();

        // Stop the leader last, so that no other leader is elected and its log stays complete.
        var (moved, other, third) = (cluster.Leader, cluster.Followers.First(), cluster.Followers.Last());
        await Task.WhenAll(other.StopAsync(), third.StopAsync());
        await moved.StopAsync();
        moved.MoveTo(FreePorts.Take());

        // The moved node can still be elected, because it can call the others. Their calls to its old address fail.
        await Task.WhenAll(moved.StartAsync(), other.StartAsync());
        await Until.True(() => moved.Raft.IsLeader && other.Raft.Local.Members.Find(moved.Options.NodeId) == moved.Raft.Local.Identity);
        await third.StartAsync();
        await cluster.WaitUntilInSyncAsync();
        using var limit = new CancellationTokenSource(Until.Limit);
        (await moved.Raft.LeadershipTransfer.TransferAsync(limit.Token)).Should().BeTrue();
        await cluster.WaitForLeaderAsync();

        await cluster.PutAsync(3);
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.Should().NotBe(moved, "a new leader must be able to reach the moved node");
        moved.State.Values.Should().HaveCount(3);
    }
}
