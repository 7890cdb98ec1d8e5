using Vectron.PlacementDriver.StateMachine.Collections;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Findings name a collection in full, because long names may differ only at their end.</summary>
public sealed class LongNameTests
{
    [Fact]
    public void Findings_OfTwoLongNames_DifferInTheName()
    {
        var cluster = TestCluster.WithWorkers(3);
        string[] names = [new string('x', 200) + "-live", new string('x', 200) + "-test"];
        foreach (var name in names)
        {
            cluster.CreateCollection(name).IsAccepted.Should().BeTrue();
            var rules = new CollectionPlacement([], UseZones: [], AvoidZones: ["nowhere"]);
            cluster.Apply(new SetCollectionPlacement(name, 3, rules, Forced: true)).IsAccepted.Should().BeTrue();
        }

        cluster.Current.GetFindingsText("rule-unknown-name").Should().ContainAll(names.Select(name => $"'{name}'"));
    }
}
