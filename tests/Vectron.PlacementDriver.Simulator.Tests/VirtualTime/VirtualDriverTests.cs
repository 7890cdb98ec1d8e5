using Grpc.Core;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

public sealed class VirtualDriverTests
{
    [Fact]
    public void Call_StatusOfAnUnknownCollection_ReturnsTheRefusal()
    {
        using var driver = new VirtualDriver(new Timeline(DateTimeOffset.UnixEpoch), ClusterSettings.Default);

        var (response, status, _) = driver.Call(new GetCollectionStatusRequest { Name = "docs" });

        response.Should().BeNull();
        status.Should().Be(StatusCode.NotFound);
    }
}
