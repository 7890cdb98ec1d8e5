using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests which members are accepted when a cluster starts for the first time.</summary>
public sealed class FirstStartTests
{
    [Fact]
    public async Task Start_WithOneMemberMissing_LogsTheMissingMemberAndElectsNoLeader()
    {
        await using var cluster = new TestCluster(3);
        await cluster.Nodes[0].StartAsync();
        await cluster.Nodes[1].StartAsync();

        await TestWait.UntilAsync(() => cluster.Nodes.Take(2).All(node => node.Log.HasLineContaining("waiting for node 3")));
        cluster.Nodes.Take(2).Should().OnlyContain(node => node.Raft.Term == 0 && !node.Raft.Local.IsAdmitted && node.Raft.Leader == null);

        await cluster.Nodes[2].StartAsync();
        await cluster.WaitForLeaderAsync();
        cluster.Nodes.Should().OnlyContain(node => node.Raft.Local.IsAdmitted);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restart_AfterTheFirstStart_NeedsOnlyAMajority()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        foreach (var node in cluster.Nodes)
        {
            await node.StopAsync();
        }

        await cluster.Nodes[0].StartAsync();
        await cluster.Nodes[1].StartAsync();
        await cluster.WaitForLeaderAsync();

        (await cluster.Leader.PutAsync("a", "1")).Should().NotBeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Start_OfANodeThatLostItsDirectory_CannotVoteUntilReadmitted()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutKeysAsync(10);
        var wipedNode = cluster.Followers.First();
        var otherFollower = cluster.Followers.Last();
        await wipedNode.StopAsync();
        Directory.Delete(wipedNode.Folder, recursive: true);

        await wipedNode.StartAsync();
        await TestWait.UntilAsync(() => wipedNode.Log.HasLineContaining("readmit node", "waiting for"));
        await TestWait.UntilAsync(() => cluster.Leader.Log.HasLineContaining("refuses calls from this node, so it gives this node no votes", "readmit node"));
        await TestWait.UntilAsync(() => otherFollower.Log.HasLineContaining("its data directory was replaced"));
        var oldLeader = cluster.Leader;
        await otherFollower.StopAsync();
        await TestWait.UntilAsync(() => !oldLeader.Raft.IsLeader);
        (await oldLeader.PutAsync("lost", "1")).Should().BeNull("one node out of three is not a majority");
        wipedNode.Raft.Should().BeEquivalentTo(new { Term = 0L, LastIndex = 0L, Local = new { IsAdmitted = false } });

        await otherFollower.StartAsync();
        await TestWait.UntilAsync(() => cluster.Nodes.Any(node => node.Raft.IsLeader));
        using var timeout = new CancellationTokenSource(TestWait.Timeout);
        (await cluster.Leader.Raft.Membership.ReadmitAsync(wipedNode.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done);
        (await cluster.Leader.Raft.Membership.ReadmitAsync(wipedNode.Raft.Local.Identity, timeout.Token)).Should().Be(MemberChangeOutcome.Done, "readmitting a node is idempotent");
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        await TestWait.UntilAsync(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        wipedNode.Raft.Local.IsAdmitted.Should().BeTrue();
        cluster.Nodes.Select(node => node.State.Values.Count).Should().AllBeEquivalentTo(10);
    }

    [Fact]
    public async Task FindProblem_AcceptsOnlyMembersThatKnowThisNodeOrHaveNoDataYet()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var local = follower.Node.Raft.Local;
        var member = follower.Node.Options.InitialMembers[0];
        var ownIncarnation = local.Identity.Incarnation.ToString("N");

        FindProblemAfter(_ => { }).Should().BeNull();
        FindProblemAfter(response => AddKnownNodes(response, 1, 2, 3)).Should().BeNull();
        FindProblemAfter(response => AddKnownNodes(response, 1, 2, 4)).Should().Contain("belongs to a cluster with the members 1, 2, 4").And.Contain("this node's -initial-members lists 1, 2, 3");
        FindProblemAfter(response => AddKnownNodes(response, 1, 2)).Should().Contain("belongs to a cluster with the members 1, 2");
        FindProblemAfter(response => response.KnownIncarnations[2] = new string('0', 32)).Should().Contain("readmit node 2").And.Contain(ownIncarnation);
        FindProblemAfter(response => response.KnownIncarnations[1] = ownIncarnation).Should().Contain("does not include this node");
        FindProblemAfter(response => response.Receiver.Empty = false).Should().Contain("holds log entries");
        FindProblemAfter(response => response.Receiver.InitialMembers = "1:a:1").Should().Contain("-initial-members 1:a:1");
        FindProblemAfter(response => response.Receiver.ClusterNumber = 8).Should().Contain("of cluster 8");
        FindProblemAfter(response => response.Receiver.NodeId = 9).Should().Contain("node 9");
        FindProblemAfter(response => response.Receiver.MinProtocol = 2).Should().Contain("protocol");
        FindProblemAfter(response => response.Receiver = null).Should().Contain("does not identify itself");

        void AddKnownNodes(HelloResponse response, params ulong[] ids)
        {
            foreach (var id in ids)
            {
                response.KnownIncarnations[id] = id == 2 ? ownIncarnation : new string('1', 32);
            }
        }

        string? FindProblemAfter(Action<HelloResponse> changeResponse)
        {
            var receiver = local.CreateNodeIdentity(isEmpty: true);
            receiver.NodeId = 1;
            var response = new HelloResponse { Receiver = receiver };
            changeResponse(response);
            return FirstStart.FindProblem(member, response, local);
        }
    }
}
