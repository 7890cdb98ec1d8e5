using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Copies;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Shards;

/// <summary>A gateway tries only the worker that it picks, so a route holds only the best replicas.</summary>
public sealed class ShardRouterTests
{
    private readonly OneShard oneShard = new();

    [Fact]
    public void Route_AllReplicasServe_IncludesAll() => oneShard.Targets.Should().Equal(1, 2, 3);

    [Fact]
    public void Route_LeavesOutSilentStoppedAndHungReplicas()
    {
        oneShard.Cluster.Silence(3);
        oneShard.Targets.Should().Equal(1, 2);

        oneShard.Report(index: 150, 3);
        oneShard.Cluster.Do(TestCluster.Heartbeat(1));
        oneShard.Targets.Should().Equal(2, 3);

        oneShard.Cluster.Do(new MarkHungReplicas([new HungReplicas(2, [1])]));
        oneShard.Targets.Should().Equal(3);
    }

    [Fact]
    public void Route_LeavesOutARestartedReplicaUntilItIsKnownToBeComplete()
    {
        oneShard.Cluster.Register(3);
        oneShard.Report(index: 160, 1, 2, 3);
        oneShard.Targets.Should().Equal(1, 2);

        oneShard.Cluster.UnixMs += 10_000;
        oneShard.Report(index: 160, 3);
        oneShard.Targets.Should().Equal(1, 2, 3);

        oneShard.LetWorker3MissWrites();
        oneShard.Targets.Should().Equal(1, 2);
    }

    [Fact]
    public void Route_LeavesOutWorkersInMaintenanceUnlessAllAreInMaintenance()
    {
        oneShard.SetMaintenance(2);
        oneShard.Targets.Should().Equal(1, 3);

        oneShard.SetMaintenance(1);
        oneShard.SetMaintenance(3);
        oneShard.Targets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_AfterMaintenance_IncludesTheWorkerOnlyAfterItsNextHeartbeat()
    {
        oneShard.SetMaintenance(2);
        oneShard.SetMaintenance(2, on: false);
        oneShard.Targets.Should().Equal([1, 3], "the worker may still be stopped, which takes 30 s to detect");

        oneShard.Report(index: 150, 2);

        oneShard.Targets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_RanksMaintenanceAboveSilentAndSilentAboveIncompleteReplicas()
    {
        oneShard.LetWorker3MissWrites();
        oneShard.SetMaintenance(1);
        oneShard.Cluster.Silence(2);
        oneShard.Targets.Should().Equal(1);

        oneShard.SetMaintenance(1, on: false);
        oneShard.Report(index: 300, 1);
        oneShard.Cluster.Silence(1);
        oneShard.Report(index: 300, 3);
        oneShard.Targets.Should().Equal([1, 2], "a failed call is better than a search of an empty replica");

        oneShard.Cluster.Do(new DeclareDiskLost(1));
        oneShard.Cluster.Do(new DeclareDiskLost(2));
        oneShard.Targets.Should().Equal(3);
    }

    [Fact]
    public void Route_IncludesServingSearchOnlyWorkersUnlessMarkedOrInMaintenance()
    {
        oneShard.AddSearchOnly();
        oneShard.Targets.Should().Equal(1, 2, 3, 6);

        oneShard.SetMaintenance(6);
        oneShard.Targets.Should().Equal(1, 2, 3);

        oneShard.SetMaintenance(6, on: false);
        oneShard.Cluster.Do(TestCluster.Heartbeat(6) with { RunningShards = [1] });
        oneShard.Targets.Should().Equal(1, 2, 3, 6);

        oneShard.Mark(6);
        oneShard.Targets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void Route_LeavesOutANewMemberUntilItHasCaughtUp()
    {
        TargetsOf(OneMove.CatchingUp()).Should().Equal(1, 2, 3);
        TargetsOf(OneMove.RemovalDue()).Should().Equal(1, 2, 3, 4);
        TargetsOf(OneMove.Removing()).Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Route_AfterAMembershipChange_IncludesOnlyReplicasThatReceivedTheNewEpoch()
    {
        var cluster = OneMove.RemovalDue();
        cluster.UnixMs += 1_000;

        OneMove.Beat(cluster, 2, epoch: 2, index: 10);
        TargetsOf(cluster).Should().Equal(2);

        OneMove.Beat(cluster, 4, epoch: 2, index: 10);
        TargetsOf(cluster).Should().Equal(2, 4);
    }

    [Fact]
    public void Route_OfANewShard_IncludesAllInitialMembers()
    {
        var cluster = OneMove.WithoutLeader();
        cluster.Beat(1);

        TargetsOf(cluster).Should().Equal([1, 2, 3], "worker 1 has only just received the shard, so it does not count as stopped");
    }

    [Fact]
    public void StopForecast_CountsRoutesAndOtherWorkersInMaintenance()
    {
        Forecast(1).Should().Be((1, 0));

        oneShard.SetMaintenance(1);
        Forecast(1).Should().Be((0, 0));

        oneShard.SetMaintenance(2);
        Forecast(2).Should().Be((0, 1));

        (int Routed, int LosesQuorum) Forecast(ulong worker) =>
            StopCheck.Of(oneShard.State, [worker]) is var forecast ? (forecast.Routed, forecast.LosesQuorumWithMaintenance) : default;
    }

    private static IEnumerable<ulong> TargetsOf(TestCluster cluster) =>
        ShardRouter.RouteOf(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id);
}
