using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Tests.Nodes;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>A follower forwards member changes, and never carries one out itself, so it gets no administration here.</summary>
public sealed class MemberChangeRouterTests
{
    private static readonly ChangeMembersRequest Request = new() { Kind = MemberChangeKind.Remove, NodeId = 9 };

    [Theory]
    [InlineData(StatusCode.FailedPrecondition, MemberChangeOutcome.NotForwarded)]
    [InlineData(StatusCode.Unavailable, MemberChangeOutcome.NotLeader)]
    [Trait("Category", "Long")]
    public async Task Change_ThatTheLeaderFails_IsRedirectedOnlyIfNothingHappened(StatusCode status, MemberChangeOutcome expected)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.Raft.PeerHandlers.ChangeMembers = (_, _) => throw new RpcException(new Status(status, "failed by the test"));
        var router = new MemberChangeRouter(cluster.Followers.First().Raft, administration: null!, recorder: null!);

        var result = await router.ChangeAsync(Request, CancellationToken.None);

        result.Outcome.Should().Be(expected);
        result.Message.Should().Contain($"node {cluster.Leader.Options.NodeId}");
    }

    [Fact]
    public async Task ForwardedChange_ThatReachesAFollower_IsNotForwardedAgain()
    {
        await using var cluster = await TestCluster.StartSteadyAsync(3);
        await cluster.WaitUntilInSyncAsync();
        cluster.Leader.Raft.PeerHandlers.ChangeMembers = (_, _) => Task.FromResult(new ChangeMembersResponse { Outcome = nameof(MemberChangeOutcome.Done) });
        var router = new MemberChangeRouter(cluster.Followers.First().Raft, administration: null!, recorder: null!);

        (await router.HandleForwardedAsync(Request, CancellationToken.None)).Outcome.Should().Be(nameof(MemberChangeOutcome.NotLeader));
    }
}
