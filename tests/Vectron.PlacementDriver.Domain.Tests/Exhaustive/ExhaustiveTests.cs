using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Tests.Exhaustive;

/// <summary>Checks <see cref="SafetyRules"/> for every short sequence of events that can happen to one shard.</summary>
public sealed class ExhaustiveTests
{
    private const int LevelWithGuesses = FeatureLevels.ProvenRemovals - 1;

    [Fact]
    public void Explore_AtLevel3_FindsThatElectionsAndADrainLoseACopy()
    {
        var start = Start(LevelWithGuesses, hasFullSnapshots: false, workerCount: 4, replicationFactor: 3, writeCount: 20);

        var counterexample = new Explorer(depth: 2, interruptions: 0).FindCounterexamples(start).First();

        counterexample.Kind.Should().Be(ViolationKind.CompleteCopyRemoved);
        counterexample.Events.Should().StartWith("100 elections, worker 1 is drained");
    }

    [Fact]
    public void Explore_AtLevel3_FindsThatLoweringTheFactorCostsTheMajority()
    {
        var start = Start(LevelWithGuesses, hasFullSnapshots: true, workerCount: 5, replicationFactor: 5, writeCount: 20);
        var explorer = new Explorer(depth: 3, interruptions: 0) { Filter = next => next.Name == "factor 3" || next.Name.EndsWith("stops", StringComparison.Ordinal) };

        var counterexample = explorer.FindCounterexamples(start).First();

        counterexample.Kind.Should().Be(ViolationKind.MajorityLost);
        counterexample.Events.Should().StartWith("factor 3, worker 1 stops, worker 2 stops");
    }

    private static World Start(int featureLevel, bool hasFullSnapshots, int workerCount, int replicationFactor, ulong writeCount)
    {
        var world = World.Create(featureLevel, hasFullSnapshots, workerCount, replicationFactor);
        Explorer.RunUntilRest(world);
        if (writeCount > 0)
        {
            world.Group.Write(writeCount);
            Explorer.RunUntilRest(world);
        }

        return world;
    }
}
