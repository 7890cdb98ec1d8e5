using System.Buffers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

/// <summary>Tests changes of single rules. Each command was built from the rules before any of them.</summary>
public sealed class NamedRulesTests
{
    private static readonly NamedRules None = new(false, false, false, false);

    private static readonly SetCollectionPlacement[] Changes =
    [
        new("docs", 5, new([], [], []), Forced: false) { Only = None with { ReplicationFactor = true } },
        new("docs", 3, new(["gpu"], [], []), Forced: false) { Only = None with { RequiredCapabilities = true } },
        new("docs", 3, new([], ["b", "a"], []), Forced: false) { Only = None with { UseZones = true } },
        new("docs", 3, new([], [], ["f"]), Forced: false) { Only = None with { AvoidZones = true } },
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void ChangesOfDifferentRules_AreAllKept(bool isReversed)
    {
        var cluster = TestCluster.WithOneShard();

        foreach (var change in isReversed ? Enumerable.Reverse(Changes) : Changes)
        {
            cluster.Apply(change).IsAccepted.Should().BeTrue();
        }

        var collection = cluster.Current.Collections["docs"];
        collection.Placement.Should().Be(new CollectionPlacement(["gpu"], ["a", "b"], ["f"]));
        collection.ReplicationFactor.Should().Be(5);
        cluster.Current.Shards.Values.Single().ReplicationFactor.Should().Be(5);
    }

    [Fact]
    public void NamedRuleWithoutValues_IsCleared()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Apply(Changes[1]);
        cluster.Apply(Changes[3]);

        cluster.Apply(Changes[3] with { Placement = CollectionPlacement.Default });

        cluster.Current.Collections["docs"].Placement.Should().Be(new CollectionPlacement(["gpu"], [], []));
    }

    [Fact]
    public void NamedRules_AtTheLevelBefore_AreRefused() =>
        Changes[0].CheckFeatureLevel(new TestCluster(Level12.PartialRuleChanges - 1).Current)
            .Should().NotBeNull();

    [Fact]
    public void NamedRules_SurviveTheLog()
    {
        var batch = new CommandBatch(1, [.. Changes.Select(change => new Proposal(Guid.Empty, change))]);
        var output = new ArrayBufferWriter<byte>();

        CommandBatchCodec.Write(batch, Level12.PartialRuleChanges, output);

        CommandBatchCodec.Read(new ReadOnlySequence<byte>(output.WrittenMemory)).Proposals
            .Should().Equal(batch.Proposals);
    }
}
