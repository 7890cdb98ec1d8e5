using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>Tests what happens when a member restarts at a different address.</summary>
public sealed class MovedNodeTests
{
    [Fact]
    public async Task Start_OfTheOnlyNodeAtANewAddress_UpdatesTheMemberList()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.Nodes[0];
        await cluster.PutKeysAsync(3);
        await node.StopAsync();

        node.ChangePort(FreePorts.Take());
        await node.StartAsync();

        await TestWait.UntilAsync(() => node.Raft.Local.FormerAddress is null && node.Raft.IsLeader);
        node.Raft.Local.Members.Find(1).Should().Be(node.Raft.Local.Identity);
        node.State.Values.Should().HaveCount(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Follower_RestartedAtANewAddress_RejoinsAfterBeingRemovedAndAddedAgain()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var moved = cluster.Followers.First();
        await moved.StopAsync();
        moved.ChangePort(FreePorts.Take());
        await moved.StartAsync();
        await cluster.PutKeysAsync(3);
        using var timeout = new CancellationTokenSource(TestWait.Timeout);

        moved.Raft.Local.FormerAddress.Should().NotBeNull("the member list still has the old address");
        (await cluster.Leader.Raft.Membership.RemoveAsync(moved.Options.NodeId, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        (await cluster.Leader.Raft.Membership.AddAsync(moved.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);

        await cluster.WaitUntilInSyncAsync();
        await TestWait.UntilAsync(() => moved.Raft is { Engine.WasRemoved: false, Leader: not null, Local.FormerAddress: null });
        moved.State.Values.Should().HaveCount(3);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_OfAMovedNodeThatBecomesLeader_PublishesItsNewAddress()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();

        // Stop the leader last. Then no other node is elected, so the leader's log stays complete.
        var (moved, other, third) = (cluster.Leader, cluster.Followers.First(), cluster.Followers.Last());
        await Task.WhenAll(other.StopAsync(), third.StopAsync());
        await moved.StopAsync();
        moved.ChangePort(FreePorts.Take());

        // The moved node can still be elected, because it can call the others. Their calls to its old address fail.
        await Task.WhenAll(moved.StartAsync(), other.StartAsync());
        await TestWait.UntilAsync(() => moved.Raft.IsLeader && other.Raft.Local.Members.Find(moved.Options.NodeId) == moved.Raft.Local.Identity);
        await third.StartAsync();
        await cluster.WaitUntilInSyncAsync();
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await moved.Raft.LeadershipTransfer.TransferAsync(timeout.Token)).Should().BeTrue();
        await cluster.WaitForLeaderAsync();

        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.Should().NotBe(moved, "a new leader must be able to reach the moved node");
        moved.State.Values.Should().HaveCount(3);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_OfAllNodesAtNewAddresses_FormsTheClusterAgain(bool swapsAddresses)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(3);
        await cluster.WaitUntilInSyncAsync();
        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        var listed = cluster.Nodes[0].Options.InitialMembers;
        var moved = swapsAddresses ? [.. listed.Select((member, i) => member with { Address = listed[(i + 1) % 3].Address })] : TestCluster.CreateMembers(3);
        foreach (var node in cluster.Nodes)
        {
            node.Options = node.Options with { InitialMembers = moved };
        }

        // The third node starts late, so that a leader has to find it.
        await Task.WhenAll(cluster.Nodes.Take(2).Select(node => node.StartAsync()));
        await cluster.WaitForLeaderAsync();
        await cluster.Nodes[2].StartAsync();

        await TestWait.UntilAsync(() => cluster.Nodes.All(node => node.Raft.Local.Members.SortedMembers.SequenceEqual(cluster.Nodes.Select(other => other.Raft.Local.Identity))));
        await cluster.WaitForLeaderAsync();
        await cluster.PutKeysAsync(2, "moved");
        await cluster.WaitUntilInSyncAsync();
        cluster.Nodes.Should().OnlyContain(node => node.State.Values.Count == 5);
    }
}
