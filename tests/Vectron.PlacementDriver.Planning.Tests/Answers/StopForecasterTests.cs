using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class StopForecasterTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4 });

    public StopForecasterTests()
    {
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
    }

    [Fact]
    public void Forecast_OneWorkerStops_KeepsQuorumAndReplicasCanBeReplaced()
    {
        var replicaCount = cluster.Worker(1).Shards.Count;

        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.CanStop.Should().BeTrue();
        forecast.ShardsLosingRedundancy.Should().HaveCount(replicaCount);
        forecast.UnrepairableShards.Should().BeEmpty();
        // In these sentences, "(3)" is the number of other eligible workers.
        forecast.Sentences.Should().Equal(
            $"If worker 1 stopped now, {replicaCount} of 4 shards would lose at least one replica.",
            "No shard would lose its quorum.",
            $"{replicaCount} shards ({string.Join(", ", cluster.Worker(1).Shards)}) would keep serving with reduced redundancy.",
            $"Gateways send requests to this worker for {replicaCount} shards. To stop a worker without failed calls, first run 'vectron-pd worker maintenance ID TIME --wait'.",
            "If the stopped workers did not return, the other eligible workers (3) could take over every lost replica.",
            "The selected workers may stop. Before a restart, put them in maintenance; otherwise their replicas are replaced after 600 s of silence. To remove them for good, drain them first.");
    }

    [Fact]
    public void Forecast_TwoWorkersStop_ShardsOnBothWorkersLoseTheirQuorum()
    {
        var sharedShards = cluster.Worker(1).Shards.Intersect(cluster.Worker(2).Shards);

        var forecast = StopForecaster.Forecast(cluster.Current, [1, 2]);

        forecast.CanStop.Should().BeFalse();
        forecast.ShardsLosingQuorum.Should().Equal(sharedShards);
        forecast.UnrepairableShards.Should().HaveCount(4, "each shard needs three workers, and only two would remain");
        forecast.Sentences[^1].Should().StartWith("Do not stop them together");
    }

    [Fact]
    public void Forecast_WhileAnotherWorkerIsDown_CountsOnlyLiveReplicas()
    {
        var sharedShards = cluster.Worker(1).Shards.Intersect(cluster.Worker(2).Shards);
        cluster.MarkDown(2);

        StopForecaster.Forecast(cluster.Current, [1]).ShardsLosingQuorum.Should().Equal(sharedShards);
        StopForecaster.Forecast(cluster.Current, [2]).ShardsLosingQuorum.Should().BeEmpty("worker 2 is already down");
        StopForecaster.Forecast(cluster.Current, [2]).ShardsLosingRedundancy.Should().BeEmpty();
    }

    [Fact]
    public void Forecast_ShardsThatAlreadyLackAQuorum_AreListedSeparately()
    {
        var sharedShards = cluster.Worker(1).Shards.Intersect(cluster.Worker(2).Shards);
        cluster.MarkUnhealthy(1, 2);

        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.ShardsWithoutQuorum.Should().Equal(sharedShards);
        forecast.ShardsLosingQuorum.Should().BeEmpty();
    }

    [Fact]
    public void Forecast_KnownDiskSizes_ComparesUsedWithFreeSpace()
    {
        for (var number = 1; number <= 4; number++)
        {
            cluster.Apply(TestCluster.Registration(number) with { Resources = new WorkerResources(1, 1, 100L << 30) });
            cluster.Apply(TestCluster.Heartbeat((ulong)number) with { Load = WorkerLoad.None with { DiskMilliPercent = 75_000 } });
        }

        StopForecaster.Forecast(cluster.Current, [1]).Sentences.Should().Contain(
            "The selected workers use about 75.0 GiB of disk; the others have 30.0 GiB left below their high-water mark, which is too little.");
    }

    [Fact]
    public void Forecast_PlaceholderDiskUse_EstimatesNoSpace()
    {
        var load = WorkerLoad.None with { CpuMilliPercent = 50_000, DiskMilliPercent = 50_000 };
        for (var number = 1; number <= 4; number++)
        {
            cluster.Apply(TestCluster.Registration(number) with { Resources = new WorkerResources(1, 1, 500L << 30) });
            cluster.Apply(TestCluster.Heartbeat((ulong)number) with { Load = load });
        }

        StopForecaster.Forecast(cluster.Current, [1]).Sentences.Should().NotContainMatch("*GiB*");
    }

    [Fact]
    public void Forecast_WorkerWithoutReplicas_MayStop()
    {
        cluster.Register(5);

        StopForecaster.Forecast(cluster.Current, [5]).Sentences.Should().Equal(
            "If worker 5 stopped now, 0 of 4 shards would lose at least one replica.", "No shard would lose its quorum.", "The selected workers may stop.");
    }
}
