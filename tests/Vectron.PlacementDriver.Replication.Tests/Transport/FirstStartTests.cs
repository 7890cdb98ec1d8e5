using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Tests which members are accepted when a cluster starts for the first time.</summary>
public sealed class FirstStartTests
{
    [Fact]
    public async Task Start_WithOneMemberMissing_NamesItAndElectsNoLeader()
    {
        await using var cluster = new TestCluster(3);
        await cluster.Nodes[0].StartAsync();
        await cluster.Nodes[1].StartAsync();

        await Until.True(() => cluster.Nodes.Take(2).All(node => node.Log.Says("waiting for node 3")));
        cluster.Nodes.Take(2).Should().OnlyContain(node => node.Raft.Term == 0 && !node.Raft.Local.IsAdmitted && node.Raft.Leader == null);

        await cluster.Nodes[2].StartAsync();
        await cluster.WaitForLeaderAsync();
        cluster.Nodes.Should().OnlyContain(node => node.Raft.Local.IsAdmitted);
    }

    [Fact]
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
    public async Task Start_OfANodeThatLostItsDirectory_CannotVoteUntilReadmitted()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.PutAsync(10);
        var wiped = cluster.Followers.First();
        var other = cluster.Followers.Last();
        await wiped.StopAsync();
        Directory.Delete(wiped.Folder, recursive: true);

        await wiped.StartAsync();
        await Until.True(() => wiped.Log.Says("readmit node", "waiting for"));
        await Until.True(() => cluster.Leader.Log.Says("refuses this node and cannot vote", "readmit node"));
        await Until.True(() => other.Log.Says("its data directory was replaced"));
        var old = cluster.Leader;
        await other.StopAsync();
        await Until.True(() => !old.Raft.IsLeader);
        (await old.PutAsync("lost", "1")).Should().BeNull("one of three is not a majority");
        wiped.Raft.Should().BeEquivalentTo(new { Term = 0L, LastIndex = 0L, Local = new { IsAdmitted = false } });

        await other.StartAsync();
        await Until.True(() => cluster.Nodes.Any(node => node.Raft.IsLeader));
        using var limit = new CancellationTokenSource(Until.Limit);
        (await cluster.Leader.Raft.Membership.ReadmitAsync(wiped.Raft.Local.Identity, limit.Token)).Should().Be(MemberChangeOutcome.Done);
        (await cluster.Leader.Raft.Membership.ReadmitAsync(wiped.Raft.Local.Identity, limit.Token)).Should().Be(MemberChangeOutcome.Done, "the call may be repeated");
        await cluster.WaitForLeaderAsync();
        await cluster.WaitUntilInSyncAsync();

        await Until.True(() => cluster.Nodes.All(node => node.Raft.Engine.Members.Count == 3));
        wiped.Raft.Local.IsAdmitted.Should().BeTrue();
        cluster.Nodes.Select(node => node.State.Values.Count).Should().AllBeEquivalentTo(10);
    }

    [Fact]
    public async Task FindProblem_AcceptsOnlyMembersThatAreEmptyOrKnowThisNode()
    {
        await using var follower = await LoneFollower.StartAsync();
        var local = follower.Node.Raft.Local;
        var member = follower.Node.Options.InitialMembers[0];
        var ownIncarnation = local.Identity.Incarnation.ToString("N");

        Problem(_ => { }).Should().BeNull();
        Problem(answer => AddKnownNodes(answer, 1, 2, 3)).Should().BeNull();
        Problem(answer => AddKnownNodes(answer, 1, 2, 4)).Should().Contain("belongs to a cluster with the members 1, 2, 4").And.Contain("this node's -initial-members lists 1, 2, 3");
        Problem(answer => AddKnownNodes(answer, 1, 2)).Should().Contain("belongs to a cluster with the members 1, 2");
        Problem(answer => answer.KnownIncarnations[2] = new string('0', 32)).Should().Contain("readmit node 2").And.Contain(ownIncarnation);
        Problem(answer => answer.KnownIncarnations[1] = ownIncarnation).Should().Contain("does not include this node");
        Problem(answer => answer.Receiver.Empty = false).Should().Contain("holds log entries");
        Problem(answer => answer.Receiver.InitialMembers = "1:a:1").Should().Contain("-initial-members 1:a:1");
        Problem(answer => answer.Receiver.ClusterNumber = 8).Should().Contain("of cluster 8");
        Problem(answer => answer.Receiver.NodeId = 9).Should().Contain("node 9");
        Problem(answer => answer.Receiver.MinProtocol = 2).Should().Contain("protocol");
        Problem(answer => answer.Receiver = null).Should().Contain("does not identify itself");

        void AddKnownNodes(HelloResponse answer, params ulong[] ids)
        {
            foreach (var id in ids)
            {
                answer.KnownIncarnations[id] = id == 2 ? ownIncarnation : new string('1', 32);
            }
        }

        string? Problem(Action<HelloResponse> change)
        {
            var receiver = local.Describe(isEmpty: true);
            receiver.NodeId = 1;
            var answer = new HelloResponse { Receiver = receiver };
            change(answer);
            return FirstStart.FindProblem(member, answer, local);
        }
    }
}
