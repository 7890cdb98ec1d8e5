using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The client follows a redirect to the leader, for calls that only the leader serves.</summary>
public sealed class LeaderRedirectTests
{
    [Fact]
    public async Task Call_RedirectedToALeaderMissingFromTheOptions_IsServedByThatLeader()
    {
        await using var leader = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse { Collections = { "docs" } });
        await using var follower = await StartRedirectingNodeAsync(leader.Address);
        await using var client = PatientClient.Create(follower.Address);

        var result = await client.ListCollectionsAsync(new ListCollectionsRequest());

        result.Node.Should().Be(leader.Address);
        result.Attempts.Should().Be(2);
    }

    [Theory]
    [InlineData(null)] // Stands for a valid address that nothing listens on.
    [InlineData("not an address")]
    public async Task Call_RedirectedToAnUnreachableAddress_FallsBackToConfiguredNodes(string? redirectAddress)
    {
        await using var leader = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse());
        await using var follower = await StartRedirectingNodeAsync(redirectAddress ?? FakeDriverNode.GetUnusedAddress());
        await using var client = PatientClient.Create(follower.Address, leader.Address);

        var result = await client.ListCollectionsAsync(new ListCollectionsRequest());

        result.Node.Should().Be(leader.Address, "clients may be unable to reach the addresses that nodes advertise");
    }

    private static Task<FakeDriverNode> StartRedirectingNodeAsync(string leaderAddress) => FakeDriverNode.StartAsync(
        (_, _) => throw new RpcException(
            new Status(StatusCode.FailedPrecondition, "not the leader"), new Metadata { { "vectron-leader", leaderAddress } }));
}
