using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Statuses;

/// <summary>A replica may be live without taking part in its group. The shard is on workers 1 to 3, and worker 2 leads it.</summary>
public sealed class ParticipationTests
{
    private TestCluster cluster = MoveScenario.CreateWithLeader();

    private ShardStatus Route => ShardRouter.GetRoute(cluster.Current, cluster.Shard(1));

    private IEnumerable<ulong> RouteTargets => Route.Targets.Select(worker => worker.Id);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void CanStop_WhileAnotherReplicaTakesNoPart_SaysNoAndNamesItsWorker(bool isSuspect)
    {
        if (isSuspect)
        {
            Suspect(3);
        }
        else
        {
            Report(leader: 0, 3);
        }

        var forecast = StopForecaster.Forecast(cluster.Current, [1]);

        forecast.ShardsLosingQuorum.Should().Equal(1);
        forecast.Sentences.Should().ContainMatch("The replicas on worker 3 do not count*");
        CanStop(3).Should().BeTrue("the two others take part");
        Report(leader: 2, 3);
        CanStop(1).Should().BeTrue();
    }

    [Fact]
    public void CanStop_WhileNoMemberNamesALeader_DoesNotTreatTheMajorityAsLostAlready()
    {
        Report(leader: 0, 1, 2, 3);

        CanStop(1).Should().BeFalse();
    }

    [Fact]
    public void CanStop_WhileAMemberLeaves_ProtectsTheGroupWithoutIt()
    {
        cluster = MoveScenario.CreateInRemovingPhase();

        cluster.MarkUnhealthy(1, 3);

        CanStop(4).Should().BeFalse("workers 2 and 4 are a majority once worker 1 has left");
    }

    [Fact]
    public void CanStop_WhenTheOtherCompleteCopyTakesNoPart_SaysNo()
    {
        cluster = TestCluster.WithOneShard(workerCount: 5);
        Report(leader: 2, 1, 2, 3, 4, 5);
        Array.ForEach<ulong>([3, 4, 5], id => cluster.Apply(new MarkCopies(id, [1])));
        CanStop(2).Should().BeTrue();

        Report(leader: 0, 1);

        StopForecaster.Forecast(cluster.Current, [2]).ShardsLosingLastCopy.Should().Equal(1);
    }

    [Fact]
    public void Route_RanksAReplicaThatNamesNoLeaderBelowASuspectOneAndAboveAnIncompleteOne()
    {
        Report(leader: 0, 1);
        RouteTargets.Should().Equal(2, 3);

        cluster.Apply(new MarkCopies(3, [1]));
        Suspect(2);
        RouteTargets.Should().Equal(2);

        cluster.MarkUnhealthy(2);
        RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void Route_DuringAnElection_KeepsAllReplicas()
    {
        Report(leader: 0, 1, 2, 3);

        RouteTargets.Should().Equal(1, 2, 3);
        Route.IsReady.Should().BeTrue();
        FindProblem("shards-leaderless").Should().BeNull();
    }

    [Fact]
    public void Shard_WhoseMembersNameNoLeaderFor30Seconds_IsAnErrorAndNotReady()
    {
        Report(leader: 0, 1);
        ReportAfter(seconds: 60, leader: 0, 2, 3);
        ReportAfter(seconds: 29, leader: 0, 1, 2, 3);
        Route.IsReady.Should().BeTrue("the wait begins when the last member loses its leader");

        ReportAfter(seconds: 1, leader: 0, 1);

        (Route.IsReady, Route.Targets.Length).Should().Be((false, 3));
        HealthReport.Of(cluster.Current).Findings.Should().Contain(finding => finding.CheckName == "shards-leaderless" && finding.Severity == Severity.Error);
        FindProblem("replicas-outside-group").Should().BeNull("no member is more to blame than another");

        Report(leader: 2, 2);
        Route.IsReady.Should().BeTrue();
    }

    [Fact]
    public void Heartbeat_OfAMemberThatNamesNoLeader_IsNotSteady()
    {
        Report(leader: 0, 1);

        SteadyHeartbeat.Evaluate(cluster.Current, MoveScenario.CreateHeartbeat(1, epoch: 1), null, cluster.UnixMs + 5_000).Should().BeNull();
        SteadyHeartbeat.Evaluate(cluster.Current, MoveScenario.CreateHeartbeat(3, epoch: 1, leader: 2), null, cluster.UnixMs + 5_000).Should().NotBeNull();
    }

    [Fact]
    public void Doctor_NamesAReplicaOnlyWhileItStaysOutsideItsGroup()
    {
        Report(leader: 0, 3);
        ReportAfter(seconds: 5, leader: 0, 3);
        FindProblem("replicas-outside-group").Should().BeNull();

        ReportAfter(seconds: 5, leader: 0, 3);
        FindProblem("replicas-outside-group").Should().StartWith("worker 3 stays outside the group of shard 1");

        Report(leader: 2, 3);
        FindProblem("replicas-outside-group").Should().BeNull();
        cluster.Shard(1).Outsiders.Should().BeNull();
    }

    [Fact]
    public void Trim_RemovesAReplicaThatStaysOutsideFirst()
    {
        Report(leader: 0, 1);
        ReportAfter(seconds: 10, leader: 0, 1);

        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));

        MovePlanner.Plan(cluster.Current).Should().ContainSingle().Which.SourceId.Should().Be(1);
    }

    private bool CanStop(ulong workerId) => StopForecaster.Forecast(cluster.Current, [workerId]).CanStop;

    private string? FindProblem(string checkName) => HealthReport.Of(cluster.Current).Findings.FirstOrDefault(finding => finding.CheckName == checkName)?.Problem;

    private void Suspect(ulong workerId) => cluster.Apply(new MarkWorkersSuspect([new SilentWorker(workerId, cluster.UnixMs)]));

    private void Report(ulong leader, params ulong[] workerIds) => ReportAfter(seconds: 0, leader, workerIds);

    private void ReportAfter(int seconds, ulong leader, params ulong[] workerIds)
    {
        cluster.UnixMs += seconds * 1_000;
        Array.ForEach(workerIds, id => cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 1, leader: leader)));
    }
}
