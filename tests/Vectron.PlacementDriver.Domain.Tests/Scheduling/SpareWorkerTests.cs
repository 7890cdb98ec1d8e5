using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Health;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Scheduling;

/// <summary>A fourth worker joins a cluster of three workers and eight shards.</summary>
public sealed class SpareWorkerTests
{
    [Fact]
    public void FourthWorker_GetsItsShareAndShardsWithoutASpareWorkerAreReported()
    {
        var (cluster, workers) = AddFourthWorker();
        MovePlan.Whole(cluster.Current).Describe(cluster.Current).Should().ContainMatch("6 shards (*) will have no spare worker*");

        workers.Run(900_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Spread().Should().Be((6, 6));
        cluster.Current.TextOf("no-spare").Should().StartWith($"6 shards ({string.Join(", ", cluster.Worker(4).Shards.Take(5))} and 1 more) have no spare worker");
        Explainer.Explain(cluster.Current, cluster.Shard(cluster.Worker(4).Shards[0])).Sentences.Should().ContainMatch("Shard * has no spare worker*");
        BalanceSentences.Of(cluster.Current).Should().Be("the replicas are balanced: 4 eligible workers hold 6 each");

        cluster.MarkDown(4);
        cluster.Current.TextOf("no-spare").Should().StartWith("6 shards", "the lack of a spare worker now blocks the repairs of these shards");
    }

    [Fact]
    public void FifthWorker_FirstGetsTheShardsThatStillHaveASpareWorker()
    {
        var (cluster, workers) = AddFourthWorker();
        workers.Run(900_000);
        var unmoved = cluster.Current.Shards.Keys.Except(cluster.Worker(4).Shards).ToArray();

        cluster.Register(5);
        workers.Run(900_000);

        cluster.Worker(5).Shards.Should().HaveCount(4).And.Contain(unmoved);
    }

    [Fact]
    public void FourthWorker_BelowTheFeatureLevel_StaysInReserve()
    {
        var cluster = TestCluster.WithWorkers(3, MovingCluster.Settings, FeatureLevels.LastSpareWorker - 1);
        cluster.Create("docs");
        cluster.ReportLeaders();
        cluster.Register(4);
        cluster.Beat(4);

        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
    }

    [Theory]
    [InlineData("reserve", "but none can move: shard 1 has 1 spare workers, and balancing must leave one for a repair")]
    [InlineData("copies", "but none can move: a new replica of shard 1 might be empty")]
    [InlineData("silent", "but none can move: shard 1 has 3 replicas (2 live) and needs exactly 3, all live")]
    [InlineData("maintenance", "the replicas are balanced: 3 eligible workers hold 8 each (not eligible: 1 draining or in maintenance)")]
    [InlineData("alone", "balancing needs two eligible workers, and there is one (not eligible: 3 unhealthy)")]
    public void Rebalance_ThatMovesNothing_GivesTheReason(string cause, string reason)
    {
        var (cluster, workers) = AddFourthWorker();
        switch (cause)
        {
            case "reserve":
                cluster.Do(new UpdateSettings([new SettingValue("reserve_spare_worker", 1)]));
                break;
            case "copies":
                cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
                cluster.Do(new PauseScheduling(SchedulingKind.Rebalance, ""));
                workers.Run(600_000);
                break;
            case "maintenance":
                cluster.Do(new SetWorkerMaintenance(4, cluster.UnixMs + 60_000));
                break;
            default:
                cluster.Silence(cause == "silent" ? [1] : [1, 2, 3]);
                break;
        }

        MovePlanner.PlanRebalance(cluster.Current).Should().BeEmpty();
        BalanceSentences.Of(cluster.Current).Should().Contain(reason);
    }

    private static (TestCluster Cluster, HonestWorkers Workers) AddFourthWorker()
    {
        var (cluster, workers) = MovingCluster.Create(3);
        cluster.Register(4);
        workers.Beat(4);
        return (cluster, workers);
    }
}
