using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Rpc;

public sealed class ClusterCallsTests : ServiceFixture
{
    [Fact]
    public async Task GetLeader_ReturnsTheAdvertisedAddressOfTheLeader() =>
        (await Client.GetLeaderAsync(new GetLeaderRequest())).LeaderAddress.Should().Be(RunningServer.AdvertisedGrpcAddress);

    [Theory]
    [InlineData(0, "no leader is known")]
    [InlineData(2, "node 2 is the leader, but has not published its address yet")]
    public async Task GetLeader_WhileTheLeaderOrItsAddressIsUnknown_FailsWithUnavailable(ulong leaderNodeId, string expectedDetail)
    {
        Replication.UpdateStatus(status => status with { Role = RaftRole.Follower, LeaderNodeId = leaderNodeId });

        var status = await GetFailureStatusAsync(Client.GetLeaderAsync(new GetLeaderRequest()));

        status.StatusCode.Should().Be(StatusCode.Unavailable);
        status.Detail.Should().Contain(expectedDetail);
    }
}
