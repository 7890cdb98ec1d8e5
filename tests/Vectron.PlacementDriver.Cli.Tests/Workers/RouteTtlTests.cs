using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

public sealed class RouteTtlTests
{
    [Fact]
    public void Default_OutlastsBothCachesOfAGateway() =>
        CommandTree.ParseOrExplain(["worker", "maintenance", "1", "15m", "--wait"])!.GetValue<string>("--route-ttl")
            .Should().Be("50s");
}
