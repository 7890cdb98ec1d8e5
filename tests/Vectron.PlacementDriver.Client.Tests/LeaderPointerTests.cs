using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Client.Tests;

/// <summary>The client follows a redirect to the leader, for calls that only the leader serves.</summary>
public sealed class LeaderPointerTests
{
    [Fact]
    public async Task Call_RedirectedToAnUnconfiguredLeader_LeaderAnswers()
    {
        await using var leader = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse { Collections = { "docs" } });
        await using var follower = await StartRedirectingToAsync(leader.Address);
        await using var client = NewClient(follower.Address);

        var answer = await client.ListCollectionsAsync(new ListCollectionsRequest());

        answer.Node.Should().Be(leader.Address);
        answer.Attempts.Should().Be(2);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("not an address")]
    public async Task Call_RedirectedToAnUnreachableAddress_FallsBackToConfiguredNodes(string? redirectAddress)
    {
        await using var leader = await FakeDriverNode.StartAsync(_ => new ListCollectionsResponse());
        await using var follower = await StartRedirectingToAsync(redirectAddress ?? FakeDriverNode.ClosedAddress());
        await using var client = NewClient(follower.Address, leader.Address);

        var answer = await client.ListCollectionsAsync(new ListCollectionsRequest());

        answer.Node.Should().Be(leader.Address, "clients may be unable to reach the addresses that nodes advertise");
    }

    private static Task<FakeDriverNode> StartRedirectingToAsync(string leader) => FakeDriverNode.StartAsync(
        (_, _) => throw new RpcException(
            new Status(StatusCode.FailedPrecondition, "not the leader"), new Metadata { { "vectron-leader", leader } }));

    private static PlacementDriverClient NewClient(params string[] addresses) =>
        new(new PlacementDriverClientOptions { Addresses = [.. addresses] });
}
