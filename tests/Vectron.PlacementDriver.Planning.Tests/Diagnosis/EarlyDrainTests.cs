using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A drain is refused seconds after a creation.</summary>
public sealed class EarlyDrainTests
{
    private const string AdviceToWait = "Wait a few seconds";

    [Theory]
    [InlineData("a a a a", FleetKind.FullSnapshots, true)]
    [InlineData("a a a a", FleetKind.Today, true)]
    [InlineData("a a a a", FleetKind.Basic, false)]
    [InlineData("a a a", FleetKind.FullSnapshots, false)]
    [InlineData("a a a", FleetKind.Today, false)]
    public void Refusal_AdvisesWaitingExactlyIfThatHelps(string workers, FleetKind kind, bool helps)
    {
        var fleet = Create(new Fleet(workers, kind: kind));

        var refusal = Refuse(fleet);
        fleet.Workers.HasWriteTraffic = kind == FleetKind.FullSnapshots;
        fleet.Workers.Bootstrap();

        fleet.Cluster.Apply(new DrainWorker(1)).IsAccepted.Should().Be(helps);
        refusal.Contains(AdviceToWait, StringComparison.Ordinal).Should().Be(helps, refusal);
        refusal.Contains("before vectors are written", StringComparison.Ordinal)
            .Should().Be(helps && kind == FleetKind.Today, refusal);
    }

    [Fact]
    public void Refusal_WhileAnOlderShardCannotMoveEither_DoesNotAdviseWaiting()
    {
        var fleet = new Fleet("a a a a", kind: FleetKind.Today).CreateCollection("written");
        Refuse(fleet);

        Refuse(Create(fleet)).Should().NotContain(AdviceToWait);
    }

    // Each worker's next heartbeat fetches the new shards, so it does not report them yet.
    private static Fleet Create(Fleet fleet)
    {
        fleet.Cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        foreach (var worker in fleet.State.Workers.Values)
        {
            var oldShards = worker.Shards.Where(id => fleet.State.Shards[id].Bootstrapped);
            fleet.Cluster.Apply(TestCluster.Heartbeat(worker.Id) with { RunningShards = [.. oldShards] });
        }

        return fleet;
    }

    private static string Refuse(Fleet fleet)
    {
        var drain = new DrainWorker(1);
        var outcome = fleet.Cluster.Apply(drain);
        outcome.IsAccepted.Should().BeFalse();
        return ReplicaAdvice.FitRefusal(drain, outcome, fleet.State).Message;
    }
}
