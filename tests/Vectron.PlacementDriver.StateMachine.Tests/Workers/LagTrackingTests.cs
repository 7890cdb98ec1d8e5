using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>When a replica begins and ceases to count as behind.</summary>
public sealed class LagTrackingTests
{
    [Theory]
    [InlineData(550UL, 0UL, false)]
    [InlineData(551UL, 0UL, true)]
    [InlineData(800UL, 749UL, true)]
    [InlineData(800UL, 750UL, false)]
    public void ReturningReplica_IsJudgedByItsIndexAfterTheHeartbeat(ulong groupIndex, ulong reported, bool isBehind)
    {
        var fixture = new LagFixture();
        fixture.Restart(3);

        fixture.Round(groupIndex, reported);

        fixture.Third.IsBehind.Should().Be(isBehind);
    }

    [Theory]
    [InlineData(500UL, true)]
    [InlineData(501UL, false)]
    public void RunningReplica_IsBehindOnlyIfItStandsStill(ulong reported, bool isBehind)
    {
        var fixture = new LagFixture();

        fixture.Round(groupIndex: 800, reported);

        fixture.Third.IsBehind.Should().Be(isBehind);
    }

    [Theory]
    [InlineData(0UL, 0UL)]
    [InlineData(410UL, 500UL)]
    public void ReplicaThatMissedNothing_IsNeverBehind(ulong firstReport, ulong secondReport)
    {
        var fixture = new LagFixture();
        fixture.Cluster.OnApplied = _ => fixture.Third.IsBehind.Should().BeFalse();

        fixture.Restart(3);
        fixture.Round(groupIndex: 500, firstReport);
        fixture.Round(groupIndex: 500, secondReport);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1_667)]
    public void ThousandWritesASecond_LeaveHeartbeatsSteadyAndNoReplicaBehind(int gapMs)
    {
        var fixture = new LagFixture();
        var startUnixMs = fixture.Cluster.UnixMs;
        for (var round = 1; round <= 20; round++)
        {
            for (var id = 1; id <= 3; id++)
            {
                // There is one write in each millisecond, and followers apply it 200 ms after the leader.
                var elapsedMs = (round * 5_000) + (id * gapMs);
                var delayMs = id == 2 ? 0 : 200;
                fixture.Cluster.UnixMs = startUnixMs + elapsedMs;
                var heartbeat = fixture.CreateHeartbeat((ulong)id, (ulong)(500 + elapsedMs - delayMs));

                fixture.IsSteady(heartbeat).Should().BeTrue();
                fixture.Cluster.Apply(heartbeat);
                fixture.RouteTargets.Should().Equal(1, 2, 3);
            }
        }
    }

    [Fact]
    public void OneSnapshotAfterAnother_KeepsTheReplicaBehindUntilItIsClose()
    {
        var fixture = LagFixture.WithThirdBehind();
        for (var index = 1_000UL; index <= 2_000; index += 200)
        {
            fixture.Round(index, thirdIndex: index - 200);
            fixture.Third.IsBehind.Should().BeTrue();
        }

        fixture.Round(groupIndex: 2_000, thirdIndex: 1_950);

        fixture.Cluster.Worker(3).Lags.Should().BeNull();
    }

    [Fact]
    public void OthersHeartbeats_AreLoggedOnlyWhileAReplicaCatchesUp()
    {
        var fixture = LagFixture.WithThirdBehind();
        var heartbeat = fixture.CreateHeartbeat(1, index: 810);
        fixture.IsSteady(heartbeat).Should().BeFalse();

        fixture.Cluster.MarkUnhealthy(3);
        fixture.IsSteady(heartbeat).Should().BeTrue();

        fixture.Report(index: 800, 3);
        fixture.IsSteady(heartbeat).Should().BeTrue();
    }

    [Fact]
    public void OthersHeartbeats_AreSteadyWhileTheReplicaIsCutOff()
    {
        var fixture = LagFixture.WithThirdBehind();
        fixture.Cluster.Apply(fixture.CreateHeartbeat(3, index: 500) with { Leaders = [] });
        fixture.Third.Should().Match<Replica>(third => third.IsLive && third.IsBehind && !third.TakesPart);

        fixture.IsSteady(fixture.CreateHeartbeat(1, index: 810)).Should().BeTrue();
        fixture.IsSteady(fixture.CreateHeartbeat(2, index: 810)).Should().BeTrue();

        // Its return is logged, and so is everything until it has caught up.
        fixture.IsSteady(fixture.CreateHeartbeat(3, index: 500)).Should().BeFalse();
        fixture.Report(index: 500, 3);
        fixture.IsSteady(fixture.CreateHeartbeat(1, index: 810)).Should().BeFalse();
        fixture.RouteTargets.Should().Equal(1, 2);
    }

    [Fact]
    public void HeartbeatThatShowsALag_IsLogged()
    {
        var fixture = new LagFixture();
        fixture.Report(index: 800, 1, 2);

        fixture.IsSteady(fixture.CreateHeartbeat(3, index: 500)).Should().BeFalse();
    }

    [Fact]
    public void ReplicaWithoutIndex_CatchesUpAfterTheIdleTimeForGood()
    {
        var fixture = LagFixture.WithThirdBehind();
        var idleMs = fixture.State.Settings.CatchUpIdleMs;

        fixture.Round(groupIndex: 900, thirdIndex: 0, afterMs: idleMs);
        fixture.Round(groupIndex: 900, thirdIndex: 0, afterMs: idleMs - 1);
        fixture.Third.IsBehind.Should().BeTrue("the writes have restarted the wait");

        fixture.Round(groupIndex: 900, thirdIndex: 0, afterMs: 1);
        fixture.Third.IsBehind.Should().BeFalse();
        fixture.Third.AppliedIndex.Should().Be(900);

        fixture.Round(groupIndex: 900, thirdIndex: 0);
        fixture.Third.IsBehind.Should().BeFalse();
    }

    [Theory]
    [InlineData(0UL, 0UL)]
    [InlineData(600UL, 2UL)]
    public void IdleTime_HelpsNoReplicaThatNamesNoLeaderOrShowsItsLag(ulong index, ulong leaderId)
    {
        var fixture = LagFixture.WithThirdBehind();
        fixture.LeaderId = leaderId;
        fixture.Report(index, 3);

        fixture.Cluster.UnixMs += fixture.State.Settings.CatchUpIdleMs;
        fixture.Report(index, 3);

        fixture.Third.IsBehind.Should().BeTrue();
    }

    [Fact]
    public void SecondRestart_DoesNotEndTheLag()
    {
        var fixture = LagFixture.WithThirdBehind();

        fixture.Restart(3);
        fixture.Round(groupIndex: 800, thirdIndex: 0, afterMs: fixture.State.Settings.CatchUpIdleMs);

        fixture.Third.IsBehind.Should().BeTrue();
    }

    [Fact]
    public void MemberThatTakesNoPart_PutsNobodyBehind()
    {
        var fixture = new LagFixture();
        fixture.Report(index: 800, 1);
        fixture.Cluster.MarkUnhealthy(1);

        fixture.Report(index: 500, 2, 3);

        fixture.RouteTargets.Should().Equal(2, 3);
    }

    [Fact]
    public void Leader_IsNeverBehind()
    {
        var fixture = LagFixture.WithThirdBehind();
        fixture.LeaderId = 3;

        fixture.Report(index: 900, 1, 2);
        fixture.Third.IsBehind.Should().BeFalse("the others' reports are enough to show that it leads");

        fixture.Report(index: 500, 3, 3);
        fixture.Cluster.Worker(3).Lags.Should().BeNull();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void OneWorkerWithoutFullSnapshots_TurnsTheRuleOff(int number)
    {
        var fixture = LagFixture.WithThirdBehind();

        fixture.Cluster.Register(number);
        fixture.Third.IsBehind.Should().BeFalse();

        fixture.Round(groupIndex: 1_000, thirdIndex: 500);
        fixture.Cluster.Worker(3).Lags.Should().BeNull();
    }

    [Fact]
    public void MoveTarget_KeepsItsOwnRule_AndIsReportedOnlyAfterMinutes()
    {
        var fixture = new LagFixture();
        var start = new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why"));
        fixture.Cluster.Apply(new StartMoves([start]));
        fixture.Report(index: 0, 4);
        fixture.Report(index: 500, 1, 3, 2, 2);
        MoveScenario.SendHeartbeat(fixture.Cluster, 2, epoch: 2, index: 500, members: [1, 2, 3, 4]);
        fixture.Report(index: 100, 4, 4);
        fixture.Shard.Move!.Phase.Should().Be(MovePhase.CatchingUp);
        fixture.State.GetFinding("replicas-behind").Should().BeNull();

        fixture.Round(groupIndex: 900, thirdIndex: 900, afterMs: 120_000);
        fixture.Report(index: 100, 4);

        fixture.State.GetReplica(fixture.Shard, 4).IsBehind.Should().BeFalse();
        fixture.State.GetFindingsText("replicas-behind").Should().Match("worker 4 * 800 log entries*pause the writes*");
        fixture.State.GetFinding("replicas-behind")!.DegradesCluster.Should().BeFalse();
    }

    [Fact]
    public void EarlierLevel_RecordsNothingAndKeepsItsRoutes()
    {
        var fixture = LagFixture.WithThirdBehind(Level8.LaggingReplicas - 1);

        fixture.Cluster.Worker(3).Lags.Should().BeNull();
        fixture.RouteTargets.Should().Equal(1, 2, 3);
        fixture.IsSteady(fixture.CreateHeartbeat(1, index: 810)).Should().BeTrue();
    }

    [Fact]
    public void Lag_ChangesNeitherReasonsNorNeededWorkers()
    {
        var fixture = LagFixture.WithThirdBehind();

        fixture.Third.Reason.Should().Be(CopyReason.None);
        NeededWorkers.Find(fixture.State).Should().BeEmpty();
    }
}
