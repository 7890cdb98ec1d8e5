using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

public sealed class NodeStateCheckTests
{
    [Fact]
    public void FindBreaches_SameHashAtSameIndex_ReturnsNone() =>
        NodeStateCheck.FindBreaches([new("a:1", 7, "x"), new("b:1", 7, "x"), new("c:1", 0, "", "down")]).Should().BeEmpty();

    [Fact]
    public void FindBreaches_DifferentHashAtSameIndex_ReportsAHashMismatch() =>
        NodeStateCheck.FindBreaches([new("a:1", 7, "x"), new("b:1", 7, "y")])
            .Select(breach => breach.CheckName).Should().Equal("state-hash");

    [Fact]
    public void FindBreaches_NodesAtDifferentIndexes_ReportsAnIndexMismatch() =>
        NodeStateCheck.FindBreaches([new("a:1", 7, "x"), new("b:1", 8, "y")])
            .Select(breach => breach.CheckName).Should().Equal("state-index");
}
