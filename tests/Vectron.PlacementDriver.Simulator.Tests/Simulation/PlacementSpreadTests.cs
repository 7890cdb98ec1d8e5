using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Simulator.Simulation;
using Vectron.PlacementDriver.Simulator.Tests.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

public sealed class PlacementSpreadTests
{
    [Fact]
    public void Spread_AllShardsOnTheSameThreeOfFourWorkers_HasOneReplicaSetAndAWorkerWithNoReplicas()
    {
        var spread = PlacementSpread.Of(
            ["g1:1", "g2:1", "g3:1", "g4:1"], [CollectionRoutes.From(ContractFixture.CreateStatusResponse())]);

        spread.Should().Be(new PlacementSpread(MinReplicas: 0, MaxReplicas: 2, MinDistinctReplicaSets: 1));
    }

    [Fact]
    public void Spread_EmptyCluster_IsZero() => PlacementSpread.Of([], []).Should().Be(new PlacementSpread(0, 0, 0));
}
