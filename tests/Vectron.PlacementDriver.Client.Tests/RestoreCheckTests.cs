using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class RestoreCheckTests
{
    // The first release ignores the version in the request, and reports feature level 0.
    [Theory]
    [InlineData(2, 0, false)]
    [InlineData(1, 0, true)]
    [InlineData(2, 1, true)]
    public async Task CanRestore_ClusterOnFirstRelease_AcceptsOnlyVersion1(int version, uint level, bool expected)
    {
        await using var node = await FakeDriverNode.StartAsync(request => request is BeginRestoreRequest
            ? new BeginRestoreResponse { ClusterNumber = 7 }
            : new GetClusterStatusResponse { FeatureLevel = level });
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [node.Address] });

        var check = () => client.Admin.CanRestoreAsync(version);

        if (expected)
        {
            (await check()).Value.ClusterNumber.Should().Be(7);
        }
        else
        {
            (await check.Should().ThrowAsync<PlacementDriverException>()).Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        }
    }
}
