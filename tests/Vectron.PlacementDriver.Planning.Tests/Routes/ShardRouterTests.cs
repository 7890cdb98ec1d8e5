using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Routes;

/// <summary>
/// A gateway picks one worker from a shard's route and does not retry on another. A route must therefore contain only
/// the best available replicas.
/// </summary>
public sealed class ShardRouterTests
{
    private readonly SingleShardFixture fixture = new();

    [Fact]
    public void Route_AllReplicasServe_IncludesAll() => fixture.RouteTargets.Should().Equal(1, 2, 3);

    [Fact]
    public void Route_LeavesOutSilentStoppedAndHungReplicas()
    {
        fixture.Cluster.MarkUnhealthy(3);
        fixture.RouteTargets.Should().Equal(1, 2);

        fixture.ReportAppliedIndex(index: 150, 3);
        fixture.Cluster.Apply(TestCluster.Heartbeat(1));
        fixture.RouteTargets.Should().Equal(2, 3);

        fixture.Cluster.Apply(new MarkHungReplicas([new HungReplicas(2, [1])]));
        fixture.RouteTargets.Should().Equal(3);
    }

    [Fact]
    public void Route_LeavesOutWorkersInMaintenanceUnlessAllAreInMaintenance()
    {
        fixture.SetMaintenance(2);
        fixture.RouteTargets.Should().Equal(1, 3);

        fixture.SetMaintenance(1);
        fixture.SetMaintenance(3);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_AfterMaintenance_IncludesTheWorkerOnlyAfterItsNextHeartbeat()
    {
        fixture.SetMaintenance(2);
        fixture.SetMaintenance(2, isEnabled: false);
        fixture.RouteTargets.Should().Equal([1, 3], "the worker may still be stopped, which takes 30 s to detect");

        fixture.ReportAppliedIndex(index: 150, 2);

        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_NoFullyAvailableReplica_PrefersReplicasInMaintenanceThenSilentOnesThenIncompleteOnes()
    {
        fixture.LetWorker3MissWrites();
        fixture.SetMaintenance(1);
        fixture.Cluster.MarkUnhealthy(2);
        fixture.RouteTargets.Should().Equal(1);

        fixture.SetMaintenance(1, isEnabled: false);
        fixture.ReportAppliedIndex(index: 300, 1);
        fixture.Cluster.MarkUnhealthy(1);
        fixture.ReportAppliedIndex(index: 300, 3);
        fixture.RouteTargets.Should().Equal([1, 2], "a failed call is better than a search of an empty replica");

        fixture.Cluster.Apply(new DeclareDiskLost(1));
        fixture.Cluster.Apply(new DeclareDiskLost(2));
        fixture.RouteTargets.Should().Equal(3);
    }

    [Fact]
    public void Route_IncludesServingSearchOnlyWorkersUnlessMarkedOrInMaintenance()
    {
        fixture.AddSearchOnlyWorker();
        fixture.ScrubSearchOnlyWorker();
        fixture.Cluster.Apply(fixture.CreateConfirmation(6));
        fixture.RouteTargets.Should().Equal(1, 2, 3, 6);

        fixture.SetMaintenance(6);
        fixture.RouteTargets.Should().Equal(1, 2, 3);

        fixture.SetMaintenance(6, isEnabled: false);
        fixture.Cluster.Apply(TestCluster.Heartbeat(6) with { RunningShards = [1] });
        fixture.RouteTargets.Should().Equal(1, 2, 3, 6);

        fixture.MarkIncomplete(6);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_LeavesOutANewMemberUntilItHasCaughtUp()
    {
        GetRouteTargets(MoveScenario.CreateInCatchingUpPhase()).Should().Equal(1, 2, 3);
        GetRouteTargets(MoveScenario.CreateInRemovalDuePhase()).Should().Equal(1, 2, 3, 4);
        GetRouteTargets(MoveScenario.CreateInRemovingPhase()).Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Route_AfterAMembershipChange_IncludesOnlyReplicasThatReceivedTheNewEpoch()
    {
        var cluster = MoveScenario.CreateInRemovalDuePhase();
        cluster.UnixMs += 1_000;

        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 10);
        GetRouteTargets(cluster).Should().Equal(2);

        MoveScenario.SendHeartbeat(cluster, 4, epoch: 2, index: 10);
        GetRouteTargets(cluster).Should().Equal(2, 4);
    }

    [Fact]
    public void Route_OfANewShard_IncludesAllInitialMembers()
    {
        var cluster = MoveScenario.CreateWithoutLeader();
        cluster.SendHeartbeat(1);

        GetRouteTargets(cluster).Should().Equal([1, 2, 3], "worker 1 does not run the new shard yet, but is about to start it");
    }

    [Fact]
    public void StopForecast_WithWorkersInMaintenance_CountsRoutedShardsAndQuorumLosses()
    {
        ForecastStop(1).Should().Be((1, 0));

        fixture.SetMaintenance(1);
        ForecastStop(1).Should().Be((0, 0));

        fixture.SetMaintenance(2);
        ForecastStop(2).Should().Be((0, 1));

        (int Routed, int LosesQuorum) ForecastStop(ulong worker) =>
            StopForecaster.Forecast(fixture.State, [worker]) is var forecast ? (forecast.RoutedShardCount, forecast.LosingQuorumWithMaintenanceCount) : default;
    }

    private static IEnumerable<ulong> GetRouteTargets(TestCluster cluster) =>
        ShardRouter.GetRoute(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id);
}
