using System.Text.Json;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>What routes, forecasts and reports make of a replica that is behind.</summary>
public sealed class LaggingReplicaTests
{
    private readonly LagFixture fixture = LagFixture.WithThirdBehind();

    [Fact]
    public void Routes_PreferEvenSilentReplicas_UntilItHasCaughtUp()
    {
        fixture.RouteTargets.Should().Equal(1, 2);

        fixture.Cluster.MarkUnhealthy(1, 2);
        fixture.Report(index: 500, 3);
        fixture.RouteTargets.Should().Equal(1, 2);

        fixture.Report(index: 800, 3);
        fixture.RouteTargets.Should().Equal(3);
    }

    [Fact]
    public void Routes_PreferItToIncompleteCopies_UnlessItIsIncompleteToo()
    {
        fixture.Cluster.SetReasons(1, CopyReason.Gap, 1, 2);
        fixture.RouteTargets.Should().Equal(3);

        fixture.Cluster.SetReasons(1, CopyReason.Gap, 1, 2, 3);
        fixture.RouteTargets.Should().Equal(1, 2);
    }

    [Fact]
    public void CanStop_DoesNotCountOnIt()
    {
        var forecast = StopForecaster.Forecast(fixture.State, [1]);
        forecast.CanStop.Should().BeFalse();
        forecast.Sentences.Should().ContainMatch("The replicas on worker 3 do not count: they are far behind*");
        StopForecaster.Forecast(fixture.State, [1, 2]).ShardsLosingLastCopy.Should().Equal(1);
        StopForecaster.Forecast(fixture.State, [3]).CanStop.Should().BeTrue();

        fixture.Report(index: 800, 3);
        StopForecaster.Forecast(fixture.State, [1]).CanStop.Should().BeTrue();
    }

    [Fact]
    public void LeaderPlanner_AsksItToLeadOnlyOnceItHasCaughtUp()
    {
        fixture.Cluster.Register(2, "", WorkerCapability.FullSnapshots, WorkerCapability.LeaderTransfer);
        fixture.Report(index: 800, 2);
        fixture.Cluster.SetReasons(1, CopyReason.Gap, 1, 2);
        LeaderPlanner.Plan(fixture.State).Should().BeEmpty();

        fixture.Report(index: 800, 3);

        LeaderPlanner.Plan(fixture.State).Should().ContainSingle();
    }

    [Fact]
    public void Snapshot_KeepsTheLag()
    {
        var line = new SnapshotLine { Worker = fixture.Cluster.Worker(3) };
        var format = SnapshotFormat.Of(fixture.State.FeatureLevel, includeMessages: true);

        var restored = JsonSerializer.Deserialize(JsonSerializer.Serialize(line, format), format)!;

        restored.Worker!.FindLag(1).Should().Be(fixture.Third.Lag!.Value);
    }

    [Fact]
    public void Reports_NameTheReplicaAndItsLag()
    {
        fixture.State.GetFindingsText("replicas-behind").Should().Match("worker 3 * shard 1 * 300 log entries*: wait*");
        fixture.State.GetFinding("replicas-behind")!.DegradesCluster.Should().BeTrue();
        ShardExplainer.Explain(fixture.State, fixture.Shard).Sentences
            .Should().ContainMatch("Worker 3 * 300 log entries behind*");
        HealthNames.OfReplica(fixture.Third).Should().Be("behind");
        WorkerCopies.FindObstacleToComparison(fixture.Third).Should().Contain("behind");
    }

    [Theory]
    [InlineData(2_000UL, 119_000, "wait until*meanwhile")]
    [InlineData(2_000UL, 120_000, "pause the writes*CompactionOverhead*")]
    [InlineData(800UL, 120_000, "wait until*after 5 min without writes")]
    public void Advice_DependsOnTheTimeAndTheWrites(ulong groupIndex, long afterMs, string advice)
    {
        fixture.Round(groupIndex, thirdIndex: 0, afterMs);

        fixture.State.GetFinding("replicas-behind")!.Advice.Should().Match(advice);
    }

    [Fact]
    public void Advice_ForALagThatOutlastsTheIdleTime_PromisesNoEnd()
    {
        fixture.Round(groupIndex: 800, thirdIndex: 730, afterMs: 400_000);

        fixture.State.GetFinding("replicas-behind")!.Advice.Should().Match("*ASYNC_INDEX=0*otherwise restart it*");
    }

    [Fact]
    public void Lag_ThatLastsAsLongAsADeadWorkerIsAwaited_IsAFaultWithThreeSteps()
    {
        fixture.Round(groupIndex: 800, thirdIndex: 730, afterMs: 600_000);

        var finding = fixture.State.GetFinding("replicas-behind")!;
        finding.Severity.Should().Be(Severity.Error);
        finding.Advice.Should().Match("*raft ports*restart worker 3*'vectron-pd moves start 1 --from 3 --to WORKER'*");
    }

    [Theory]
    [InlineData(Level8.LaggingReplicas, 3UL)]
    [InlineData(Level8.LaggingReplicas - 1, 3UL)]
    [InlineData(Level8.LaggingReplicas, 2UL)]
    public void Advice_ForAHungWorker_AsksForTheSetting_AndLetsAnInstallFinish(int featureLevel, ulong hungId)
    {
        var installing = LagFixture.WithThirdBehind(featureLevel);
        installing.Round(groupIndex: 2_000, thirdIndex: 500, afterMs: 150_000);

        installing.Cluster.Apply(new MarkHungReplicas([new HungReplicas(hungId, [1])]));

        installing.State.GetFinding("worker-hung")!.Advice.Should()
            .Match("check first whether it has VECTRON_SEGMENT_ASYNC_INDEX=0*wait if *installs a snapshot*restart it*")
            .And.NotContainAny("other replicas", "scrub");
    }

    [Fact]
    public void TwoReplicasBehind_StayBehindWhenTheLeaderDies()
    {
        fixture.Report(index: 1_000, 2);
        fixture.Report(index: 800, 1, 3);
        fixture.RouteTargets.Should().Equal(2);

        fixture.Cluster.MarkUnhealthy(2);
        fixture.Report(index: 800, 1, 3);
        fixture.Third.IsBehind.Should().BeTrue();

        fixture.LeaderId = 1;
        fixture.Report(index: 1_000, 1);
        fixture.Report(index: 800, 3);
        fixture.RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void Freeze_NeitherEndsNorProlongsTheLag()
    {
        fixture.Cluster.Apply(new DeclareRestore("")).IsAccepted.Should().BeTrue();
        fixture.Round(groupIndex: 900, thirdIndex: 0);
        fixture.Cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
        fixture.Round(groupIndex: 900, thirdIndex: 0);
        fixture.RouteTargets.Should().Equal(1, 2);

        fixture.Round(groupIndex: 900, thirdIndex: 900);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void ImpossibleAndRepeatedReports_LeaveNoLastingLag()
    {
        fixture.Report(ulong.MaxValue, 1);
        fixture.Cluster.Apply(fixture.CreateHeartbeat(3, index: 0) with
        {
            Leaders = [new ShardLeaderReport(1, 1), new ShardLeaderReport(1, 2)],
            Progress = [new ShardProgressReport(1, 600, 1), new ShardProgressReport(1, 700, 1)],
        });
        fixture.Third.IsBehind.Should().BeTrue();

        fixture.Round(groupIndex: 900, thirdIndex: 900);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void DeletedCollection_EndsTheFindingAndTheRecord()
    {
        fixture.Cluster.DeleteCollection("docs");
        fixture.State.GetFinding("replicas-behind").Should().BeNull();

        fixture.Report(index: 0, 3);
        fixture.Cluster.Worker(3).Lags.Should().BeNull();
    }
}
