using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

public sealed class NodeStateCheckTests
{
    [Fact]
    public void Breaches_SameHashAtSameIndex_AreEmpty() =>
        NodeStateCheck.Breaches([new("a:1", 7, "x"), new("b:1", 7, "x"), new("c:1", 0, "", "down")]).Should().BeEmpty();

    [Fact]
    public void Breaches_DifferentHashAtSameIndex_ReportTheStateHash() =>
        NodeStateCheck.Breaches([new("a:1", 7, "x"), new("b:1", 7, "y")])
            .Select(breach => breach.Check).Should().Equal("state-hash");

    [Fact]
    public void Breaches_NodesAtDifferentIndexes_ReportTheStateIndex() =>
        NodeStateCheck.Breaches([new("a:1", 7, "x"), new("b:1", 8, "y")])
            .Select(breach => breach.Check).Should().Equal("state-index");
}
