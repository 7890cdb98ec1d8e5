using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>A call is accepted only if the identities in its metadata match both the caller and the receiver.</summary>
public sealed class IdentityTests
{
    [Fact]
    public async Task Append_WithTheWrongClusterOrNodeIdentity_IsRefusedWithTheReason()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var caller = follower.LeaderCaller;

        await AssertRefusedAsync(follower, caller with { ClusterNumber = 8 }, "to cluster 7", "from cluster 8");
        await AssertRefusedAsync(follower, caller with { ToNodeId = 3 }, "node 2", "wants node 3");
        await AssertRefusedAsync(follower, caller with { ToIncarnation = Guid.Empty }, "readmit node 2", caller.ToIncarnation.ToString("N"));
        await AssertRefusedAsync(follower, caller with { MembersVersion = -1 }, "node 1", "not admitted");
        follower.Node.Log.HasLineContaining("readmit node 2").Should().BeTrue("the refusing node logs the reason too");
        follower.Node.Raft.LastIndex.Should().Be(0);
    }

    [Fact]
    public async Task Append_WithAnotherNodesCertificate_IsRefused()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        follower.Node.CertificateNodeId = 3;

        await AssertRefusedAsync(follower, follower.LeaderCaller, "says that it is node 1", "belongs to node 3");

        follower.Node.CertificateNodeId = 1;
        var metadata = PeerMetadata.Write(follower.LeaderCaller);
        var request = new AppendEntriesRequest { Term = 1, Sequence = 1 };
        var append = () => follower.Client.AppendEntriesAsync(request, metadata).ResponseAsync;
        await append.Should().NotThrowAsync();
    }

    [Fact]
    public async Task Append_FromAClusterWithAnotherUid_IsRefused()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        follower.Node.Raft.Directory.BindToCluster("mine");

        await AssertRefusedAsync(follower, follower.LeaderCaller with { ClusterUid = "other" }, "mine", "other");
    }

    [Fact]
    public async Task VoteRequest_SentToANodeThatIsNotAdmitted_IsRefused()
    {
        await using var follower = await StandaloneFollower.StartAsync();
        var metadata = PeerMetadata.Write(follower.LeaderCaller);

        var vote = () => follower.Client.VoteAsync(new VoteRequest { Term = 1 }, metadata).ResponseAsync;
        var preVote = () => follower.Client.PreVoteAsync(new VoteRequest { Term = 1 }, metadata).ResponseAsync;

        (await vote.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        (await preVote.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        follower.Node.Raft.Term.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Call_FromAMemberWithADifferentIncarnation_IsRefused()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var (receiver, sender) = (cluster.Nodes[0], cluster.Nodes[1]);
        var callerWithWrongIncarnation = sender.Raft.Local.CreateCallerFor(receiver.Raft.Local.Identity) with { FromIncarnation = Guid.NewGuid() };

        var vote = () => receiver.CreatePeerClient().VoteAsync(new VoteRequest { Term = 99 }, PeerMetadata.Write(callerWithWrongIncarnation)).ResponseAsync;
        var append = () => receiver.CreatePeerClient().AppendEntriesAsync(new AppendEntriesRequest { Term = 99, Sequence = 1 }, PeerMetadata.Write(callerWithWrongIncarnation)).ResponseAsync;

        (await vote.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Contain("readmit node 2");
        (await append.Should().ThrowAsync<RpcException>()).Which.Status.Detail.Should().Contain("readmit node 2");
        receiver.Raft.Term.Should().BeLessThan(99);
    }

    [Fact]
    public async Task ReadIndexAndPropose_WithoutHandlers_AreUnavailable()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        var (receiver, sender) = (cluster.Nodes[0], cluster.Nodes[1]);

        var read = () => receiver.CreatePeerClient().ReadIndexAsync(new ReadIndexRequest(), receiver.CreateHeadersFrom(sender)).ResponseAsync;
        var propose = () => receiver.CreatePeerClient().ProposeAsync(new ProposeRequest(), receiver.CreateHeadersFrom(sender)).ResponseAsync;

        (await read.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.Unavailable);
        (await propose.Should().ThrowAsync<RpcException>()).Which.StatusCode.Should().Be(StatusCode.Unavailable);
    }

    private static async Task AssertRefusedAsync(StandaloneFollower follower, PeerCaller caller, params string[] expectedFragments)
    {
        var act = () => follower.Client.AppendEntriesAsync(new AppendEntriesRequest { Term = 1, Sequence = 1 }, PeerMetadata.Write(caller)).ResponseAsync;

        var status = (await act.Should().ThrowAsync<RpcException>()).Which.Status;
        status.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        status.Detail.Should().ContainAll(expectedFragments);
    }
}
