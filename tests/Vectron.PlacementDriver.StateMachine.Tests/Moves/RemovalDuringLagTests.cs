using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>The replication factor goes from 3 to 2, and worker 1 falls behind.</summary>
public sealed class RemovalDuringLagTests
{
    [Fact]
    public void LowerFactor_RemovesTheReplicaThatIsBehind()
    {
        var fixture = CreateWithLowerFactor(FeatureLevels.Newest);
        RunRounds(fixture, firstIndex: 500);

        fixture.Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State)));
        RunRounds(fixture, firstIndex: 500);

        fixture.Shard.Replicas.Should().Equal(2, 3);
    }

    [Fact]
    public void PlannedRemoval_WaitsUntilTheRemainingMajorityKeepsUp()
    {
        var fixture = CreateWithLowerFactor(FeatureLevels.Newest);
        fixture.Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State)));

        RunRounds(fixture, firstIndex: 500);
        fixture.RouteTargets.Should().Equal(2, 3);
        $"{MoveObstacle.Find(fixture.State, fixture.Shard)}".Should().Be("worker 1 has applied 500 of 800 log entries");

        RunRounds(fixture, firstIndex: 800);
        fixture.Shard.Replicas.Should().Equal(1, 2);
    }

    [Fact]
    public void EarlierLevel_IgnoresTheLag()
    {
        var fixture = CreateWithLowerFactor(Level8.LaggingReplicas - 1);
        RunRounds(fixture, firstIndex: 500);

        fixture.Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State)));
        RunRounds(fixture, firstIndex: 500);

        fixture.Shard.Replicas.Should().Equal(1, 2);
    }

    private static LagFixture CreateWithLowerFactor(int featureLevel)
    {
        // Removals also wait for workers that have just started, so let that time pass.
        var fixture = new LagFixture(featureLevel);
        fixture.Round(groupIndex: 500, thirdIndex: 500, afterMs: fixture.State.Settings.CatchUpIdleMs);
        fixture.Cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 2_000)]));

        // No scrub can read a replica that is behind.
        var change = new SetCollectionPlacement("docs", 2, CollectionPlacement.Default, Forced: true);
        fixture.Cluster.Apply(change with { AcceptsLoss = true });
        return fixture;
    }

    private static void RunRounds(LagFixture fixture, ulong firstIndex)
    {
        for (var round = 0; round < 3; round++)
        {
            fixture.Cluster.UnixMs += 5_000;
            fixture.Report(index: 800, 2, 3);
            fixture.Report(firstIndex, 1);
        }
    }
}
