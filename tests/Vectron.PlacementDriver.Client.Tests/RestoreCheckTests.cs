using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing.Fakes;

namespace Vectron.PlacementDriver.Client.Tests;

public sealed class RestoreCheckTests
{
    // The first release ignores the backup version in the request, so the client must check it. The client recognizes
    // that release by its feature level of 0.
    [Theory]
    [InlineData(2, 0, false)]
    [InlineData(1, 0, true)]
    [InlineData(2, 1, true)]
    public async Task CanRestore_ClusterOnFirstRelease_AcceptsOnlyBackupVersion1(int backupVersion, uint featureLevel, bool shouldBeAccepted)
    {
        await using var node = await FakeDriverNode.StartAsync(request => request is BeginRestoreRequest
            ? new BeginRestoreResponse { ClusterNumber = 7 }
            : new GetClusterStatusResponse { FeatureLevel = featureLevel });
        await using var client = PatientClient.Create(node.Address);

        var check = () => client.Admin.CanRestoreAsync(backupVersion);

        if (shouldBeAccepted)
        {
            (await check()).Value.ClusterNumber.Should().Be(7);
        }
        else
        {
            (await check.Should().ThrowAsync<PlacementDriverException>()).Which.StatusCode.Should().Be(StatusCode.FailedPrecondition);
        }
    }
}
