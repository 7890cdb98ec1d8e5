using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Settings;

namespace Vectron.PlacementDriver.Domain.Tests.Answers;

/// <summary>The forecast of a stop right after a collection was created. Its only shard is on workers 1 to 3.</summary>
public sealed class StopOfStartingShardsTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });

    public StopOfStartingShardsTests()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void Forecast_BeforeTheReplicasHaveReported_AsksToWait(int deliveredCount, bool hasLeader)
    {
        Deliver(deliveredCount);
        if (hasLeader)
        {
            ReportRunning(1);
        }

        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.CanStop.Should().BeFalse();
        forecast.ShardsWithoutQuorum.Should().BeEmpty();
        forecast.Sentences.Should().ContainMatch("*new and still starting*")
            .And.NotContainMatch("*majority*").And.NotContainMatch("*complete copy*")
            .And.NotContainMatch("*repaired*");
        forecast.Sentences[^1].Should().Contain("wait a few seconds");
        StopForecaster.Forecast(cluster.Current, [4]).CanStop.Should().BeTrue();
    }

    [Fact]
    public void Forecast_WhenOnlyTheLeaderHasReported_AllowsStoppingOneOtherWorkerButNotBoth()
    {
        Deliver(3);
        ReportRunning(1);

        var forecast = StopForecaster.Forecast(cluster.Current, [2]);

        forecast.CanStop.Should().BeTrue();
        forecast.Sentences.Should().ContainMatch("*new and still starting*")
            .And.NotContainMatch("*majority*").And.NotContainMatch("*repaired*");
        StopForecaster.Forecast(cluster.Current, [2, 3]).CanStop.Should().BeFalse();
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
