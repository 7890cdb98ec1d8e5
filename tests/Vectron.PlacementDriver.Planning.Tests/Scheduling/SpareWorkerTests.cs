using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>
/// Tests balancing when a fourth worker joins a cluster of three workers and eight shards. A spare worker of a shard is
/// an eligible worker that was never a member of that shard, so a repair can use it.
/// </summary>
public sealed class SpareWorkerTests
{
    [Fact]
    public void FourthWorker_GetsReplicas_AndShardsWithoutASpareWorkerAreReported()
    {
        var (cluster, workers) = CreateClusterAndAddFourthWorker();
        MovePlan.CreateForAllMoves(cluster.Current).Describe(cluster.Current).Should().ContainMatch("6 shards (*) will have no spare worker*");

        workers.RunFor(900_000);

        cluster.ShouldBeHealthy(workers);
        cluster.GetReplicaCountRange().Should().Be((6, 6));
        cluster.Current.GetFindingsText("no-spare").Should().StartWith($"6 shards ({string.Join(", ", cluster.Worker(4).Shards.Take(5))} and 1 more) have no spare worker");
        ShardExplainer.Explain(cluster.Current, cluster.Shard(cluster.Worker(4).Shards[0])).Sentences.Should().ContainMatch("Shard * has no spare worker*");
        BalanceExplainer.Explain(cluster.Current).Should().Be("the replicas are balanced: 4 eligible workers hold 6 each");

        cluster.MarkDown(4);
        cluster.Current.GetFindingsText("no-spare").Should().StartWith("6 shards", "the lack of a spare worker now blocks the repairs of these shards");
    }

    [Fact]
    public void FifthWorker_FirstGetsTheShardsThatStillHaveASpareWorker()
    {
        var (cluster, workers) = CreateClusterAndAddFourthWorker();
        workers.RunFor(900_000);
        var unmovedShardIds = cluster.Current.Shards.Keys.Except(cluster.Worker(4).Shards).ToArray();

        cluster.Register(5);
        workers.RunFor(900_000);

        cluster.Worker(5).Shards.Should().HaveCount(4).And.Contain(unmovedShardIds);
    }

    [Fact]
    public void ReservedSpareWorker_StaysFreeIfTheRulesExcludeTheOnlyOtherCandidate()
    {
        var (cluster, workers) = CreateClusterAndAddFourthWorker();
        cluster.Apply(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));
        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], [], ["far"]), Forced: false)).IsAccepted.Should().BeTrue();
        cluster.Register(5, zone: "far");

        workers.RunFor(900_000);

        cluster.Worker(5).IsServing.Should().BeTrue();
        cluster.Worker(4).Shards.Should().BeEmpty("worker 4 is the only worker that a repair could use");
    }

    [Fact]
    public void FourthWorker_InAClusterBelowTheRequiredFeatureLevel_GetsNoReplicas()
    {
        var cluster = TestCluster.WithWorkers(3, MoveTestCluster.Settings, Level3.LastSpareWorker - 1);
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        cluster.Register(4);
        cluster.SendHeartbeat(4);

        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
    }

    [Theory]
    [InlineData("spare worker reserved", "but no replica can move: balancing must keep one spare worker free for a repair of shard 1 (spare workers: 1)")]
    [InlineData("replicas not trusted", "but no replica can move: a new replica of shard 1 might be empty")]
    [InlineData("one worker silent", "but no replica can move: shard 1 has 3 replicas (2 live) and needs exactly 3, all live")]
    [InlineData("maintenance", "the replicas are balanced: 3 eligible workers hold 8 each (not eligible: 1 draining or in maintenance)")]
    [InlineData("three workers silent", "balancing needs at least two eligible workers, but there is only one (not eligible: 3 silent or down)")]
    public void Rebalance_NoMoveIsPlanned_ExplainsWhy(string cause, string expectedReason)
    {
        var (cluster, workers) = CreateClusterAndAddFourthWorker();
        switch (cause)
        {
            case "spare worker reserved":
                cluster.Apply(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));
                break;
            case "replicas not trusted":
                cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
                cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
                workers.RunFor(600_000);
                break;
            case "maintenance":
                cluster.Apply(new SetWorkerMaintenance(4, cluster.UnixMs + 60_000));
                break;
            default:
                cluster.MarkUnhealthy(cause == "one worker silent" ? [1] : [1, 2, 3]);
                break;
        }

        MovePlanner.PlanRebalance(cluster.Current).Should().BeEmpty();
        BalanceExplainer.Explain(cluster.Current).Should().Contain(expectedReason);
    }

    private static (TestCluster Cluster, SimulatedWorkers Workers) CreateClusterAndAddFourthWorker()
    {
        var (cluster, workers) = MoveTestCluster.Create(3, MoveTestCluster.Settings with { NewcomerWaitMs = 0 });
        cluster.Register(4);
        workers.SendHeartbeat(4);
        return (cluster, workers);
    }
}
