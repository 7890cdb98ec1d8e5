using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Scheduling;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>
/// A shard recently failed to start on worker 4. These tests check which worker is then chosen as a repair's target.
/// </summary>
public sealed class FailedStartTests
{
    [Theory]
    [InlineData("c c", 5)]
    [InlineData("c a", 4)]
    public void Repair_AvoidsWorker4UnlessThatWouldWorsenTheZoneSpread(string zonesOfWorkers4And5, ulong expectedTarget)
    {
        var state = CreateState(zonesOfWorkers4And5);

        MovePlanner.PlanAll(state).Should().NotBeEmpty().And.OnlyContain(move => move.TargetId == expectedTarget);
    }

    [Fact]
    public void Explain_SaysThatOtherWorkersArePreferred()
    {
        var state = CreateState("c c");

        var explanation = ShardExplainer.Explain(state, state.Shards[1], state.Workers[4]);

        explanation.Sentences[^1].Should().EndWith("But a shard recently failed to start on worker 4, so other workers are preferred.");
    }

    // All shards are on workers 1 to 3, and worker 3 (in zone c) is down.
    private static PlacementSnapshot CreateState(string zonesOfWorkers4And5)
    {
        var fleet = new Fleet("a b c").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.AddWorkers(zonesOfWorkers4And5);
        fleet.Cluster.MarkDown(3);
        var state = fleet.State;
        return state with { Workers = state.Workers.SetItem(4, state.Workers[4] with { StartFailedUnixMs = state.ClockUnixMs }) };
    }
}
