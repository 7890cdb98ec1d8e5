using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Transport;

/// <summary>Node 1 has founded a cluster of its own. The test plays the nodes of its former cluster.</summary>
public sealed class SecondClusterDetectorTests : IAsyncLifetime
{
    private static readonly PeerCaller OldNode = new(
        ClusterNumber: 7, "old", FromNodeId: 2, Guid.NewGuid(), MembersVersion: 5, ToNodeId: 1, Guid.NewGuid());

    private readonly SkippingTimeProvider time = new();

    private TestCluster Cluster { get; } = new(1);

    private TestNode Node => Cluster.Nodes[0];

    private SecondClusterDetector Detector => Node.Raft.SecondCluster;

    public async Task InitializeAsync()
    {
        Node.Time = time;
        await Node.StartAsync();
        await Cluster.WaitForLeaderAsync();
        Node.Raft.Directory.BindToCluster("new");
        Detector.IsOwnClusterUnused = () => true;
    }

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    [Fact]
    public async Task LeaderCalls_IsDetectedAndTheCallersAreTold()
    {
        await AppendAsync(Node, OldNode);

        Detector.IsDetected.Should().BeTrue();
        MemberSurvey.GetProblemKind(await DescribeAsync(OldNode)).Should().Be(MemberProblem.SecondCluster);
        Node.Log.HasLineContaining("list all members in its -initial-members").Should().BeTrue();
    }

    [Fact]
    public async Task LastNodeOfALostClusterCalls_IsNotDetected()
    {
        var client = Node.CreatePeerClient();

        await DescribeAsync(OldNode);
        await Assert.ThrowsAsync<RpcException>(
            () => client.PreVoteAsync(new VoteRequest { Term = 9 }, PeerMetadata.Write(OldNode)).ResponseAsync);

        Detector.IsDetected.Should().BeFalse();
    }

    [Fact]
    public async Task LeaderIsLost_LastsUntilAllItsNodesAreSilent()
    {
        await AppendAsync(Node, OldNode);

        time.Skip(SecondClusterDetector.MaxSilence);
        await DescribeAsync(OldNode with { FromNodeId = 3 });
        Detector.IsDetected.Should().BeTrue();

        time.Skip(SecondClusterDetector.MaxSilence);
        Detector.IsDetected.Should().BeFalse();
    }

    [Fact]
    public async Task OwnClusterIsUsed_IsNotDetected()
    {
        Detector.IsOwnClusterUnused = () => false;

        var refusal = await AppendAsync(Node, OldNode);

        Detector.IsDetected.Should().BeFalse();
        refusal.Status.Detail.Should().Contain("calling from cluster old");
    }

    [Fact]
    public async Task LeaderIsNotOfAFormerCluster_IsNotDetected()
    {
        await AppendAsync(Node, OldNode with { ClusterNumber = 8 });
        await AppendAsync(Node, OldNode with { ToNodeId = 3 });
        await AppendAsync(Node, OldNode with { ClusterUid = "new" });
        await AppendAsync(Node, OldNode with { ClusterUid = "" });

        Detector.IsDetected.Should().BeFalse();
    }

    [Fact]
    public async Task LeaderHasAnotherNodesCertificate_IsNotDetected()
    {
        Node.CertificateNodeId = 3;

        await AppendAsync(Node, OldNode);

        Detector.IsDetected.Should().BeFalse();
    }

    [Fact]
    public async Task NodeWaitsForItsReadmission_IsNotDetected()
    {
        await using var waiting = await StandaloneFollower.StartAsync();
        waiting.Node.Raft.SecondCluster.IsOwnClusterUnused = () => true;

        var refusal = await AppendAsync(waiting.Node, OldNode with { FromNodeId = 1, ToNodeId = 2 });

        MemberSurvey.GetProblemKind(refusal).Should().Be(MemberProblem.OtherDirectory);
    }

    private static Task<RpcException> AppendAsync(TestNode node, PeerCaller caller)
    {
        var request = new AppendEntriesRequest { Term = 9, Sequence = 1 };
        return Assert.ThrowsAsync<RpcException>(
            () => node.CreatePeerClient().AppendEntriesAsync(request, PeerMetadata.Write(caller)).ResponseAsync);
    }

    private Task<RpcException> DescribeAsync(PeerCaller caller) => Assert.ThrowsAsync<RpcException>(
        () => Node.CreatePeerClient().DescribeAsync(new DescribeRequest(), PeerMetadata.Write(caller)).ResponseAsync);
}
