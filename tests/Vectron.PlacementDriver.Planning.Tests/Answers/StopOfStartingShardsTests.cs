using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>The forecast of a stop right after a collection was created. Its only shard is on workers 1 to 3.</summary>
public sealed class StopOfStartingShardsTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });

    public StopOfStartingShardsTests()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
    }

    /// <summary>Each stage of the start: how many workers know the shard, and how many have named its leader.</summary>
    public static TheoryData<int, int> Stages => new() { { 0, 0 }, { 1, 0 }, { 2, 0 }, { 3, 0 }, { 3, 1 }, { 3, 2 } };

    [Theory]
    [MemberData(nameof(Stages))]
    public void Forecast_ForOneWorker_AllowsTheStop(int deliveredCount, int reportedCount)
    {
        Reach(deliveredCount, reportedCount);

        foreach (var id in cluster.Shard(1).Replicas)
        {
            var forecast = StopForecaster.Forecast(cluster.Current, [id]);

            forecast.CanStop.Should().BeTrue();
            forecast.LosingQuorumWithMaintenanceCount.Should().Be(0);
            forecast.ShardsLosingRedundancy.Should().Equal(1);
            forecast.Sentences.Should().ContainMatch("*new and still starting*")
                .And.NotContainMatch("*majority*").And.NotContainMatch("*complete copy*")
                .And.NotContainMatch("*repaired*");
        }
    }

    [Theory]
    [MemberData(nameof(Stages))]
    public void Forecast_ForTwoWorkers_ForbidsTheStop(int deliveredCount, int reportedCount)
    {
        Reach(deliveredCount, reportedCount);

        foreach (var (first, second) in GetWorkerPairs())
        {
            var forecast = StopForecaster.Forecast(cluster.Current, [first, second]);

            forecast.ShardsLosingQuorum.Should().Equal(1);
            forecast.Sentences.Should().ContainMatch("Do not stop them together*").And.NotContainMatch("*crashed*");
        }
    }

    [Theory]
    [MemberData(nameof(Stages))]
    public void Forecast_BesideAWorkerInMaintenance_NamesTheConflict(int deliveredCount, int reportedCount)
    {
        Reach(deliveredCount, reportedCount);

        foreach (var (first, second) in GetWorkerPairs())
        {
            var state = ChangeWorker(first, worker => worker with { MaintenanceUntilUnixMs = long.MaxValue });

            var forecast = StopForecaster.Forecast(state, [second]);

            forecast.LosingQuorumWithMaintenanceCount.Should().Be(1);
            forecast.ConflictingWorkerIds.Should().Equal(first);
        }
    }

    [Theory]
    [MemberData(nameof(Stages))]
    public void Forecast_BesideASuspectWorker_ForbidsTheStop(int deliveredCount, int reportedCount)
    {
        Reach(deliveredCount, reportedCount);

        var state = ChangeWorker(3, worker => worker with { Suspected = true });

        StopForecaster.Forecast(state, [2]).CanStop.Should().BeFalse();
    }

    [Theory]
    [MemberData(nameof(Stages))]
    public void Forecast_BesideARestartedWorker_ForbidsTheStop(int deliveredCount, int reportedCount)
    {
        Reach(deliveredCount, reportedCount);
        cluster.UnixMs += 1_000;

        cluster.Apply(TestCluster.Registration(3, ""));
        cluster.Apply(TestCluster.Heartbeat(3));

        StopForecaster.Forecast(cluster.Current, [2]).CanStop.Should().BeFalse();
    }

    [Fact]
    public void Forecast_WhenTwoReplicasReportedBeforeTheElection_AllowsOnlyOneStop()
    {
        Deliver(3);
        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [1] });
        cluster.Apply(TestCluster.Heartbeat(3) with { RunningShards = [1] });
        ReportRunning(1);

        foreach (var (first, second) in GetWorkerPairs())
        {
            StopForecaster.Forecast(cluster.Current, [first]).CanStop.Should().BeTrue();
            StopForecaster.Forecast(cluster.Current, [first, second]).CanStop.Should().BeFalse();
        }
    }

    [Fact]
    public void Forecast_BesideAReplicaThatNeverStarts_ForbidsTheStop()
    {
        Deliver(3);
        cluster.UnixMs += 30_000;
        ReportRunning(1, 2);

        StopForecaster.Forecast(cluster.Current, [2]).CanStop.Should().BeFalse();
    }

    [Fact]
    public void Forecast_OnceTheShardHasStarted_AllowsTheStop()
    {
        Deliver(3);
        ReportRunning(1, 2, 3);

        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.CanStop.Should().BeTrue();
        forecast.Sentences.Should().NotContainMatch("*starting*");
    }

    [Fact]
    public void Forecast_ForANewShardOnSilentWorkers_ReportsTheMissingMajority()
    {
        Deliver(3);
        cluster.MarkUnhealthy(2, 3);

        StopForecaster.Forecast(cluster.Current, [1]).Sentences.Should().ContainMatch("*no live majority*");
    }

    [Fact]
    public void Forecast_ForAShardThatNeverStarts_ReportsTheMissingMajority()
    {
        Deliver(3);
        cluster.UnixMs += 120_000;
        Deliver(3);

        StopForecaster.Forecast(cluster.Current, [1]).Sentences.Should().ContainMatch("*no live majority*");
    }

    private static (ulong First, ulong Second)[] GetWorkerPairs() => [(1, 2), (1, 3), (2, 1), (2, 3), (3, 1), (3, 2)];

    private PlacementSnapshot ChangeWorker(ulong id, Func<Worker, Worker> change) =>
        cluster.Current with { Workers = cluster.Current.Workers.SetItem(id, change(cluster.Worker(id))) };

    private void Reach(int deliveredCount, int reportedCount)
    {
        Deliver(deliveredCount);
        ReportRunning([.. cluster.Shard(1).Replicas.Order().Take(reportedCount)]);
    }

    // A worker learns of the shard from the answer to a heartbeat that does not list it yet.
    private void Deliver(int workerCount)
    {
        foreach (var id in cluster.Shard(1).Replicas.Take(workerCount))
        {
            cluster.Apply(TestCluster.Heartbeat(id));
        }
    }

    private void ReportRunning(params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1], Leaders = [new(1, 1)] });
        }
    }
}
