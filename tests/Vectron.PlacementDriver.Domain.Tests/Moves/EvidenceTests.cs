using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using static Vectron.PlacementDriver.Domain.Tests.Moves.OneMove;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>
/// Tests which heartbeats advance a move. The shard is on workers 1 to 3, worker 2 leads it, and its replica on worker
/// 1 moves to worker 4.
/// </summary>
public sealed class EvidenceTests
{
    [Fact]
    public void Target_BeforeItRunsTheShard_IsNotAmongTheReplicas()
    {
        var cluster = Starting();

        Beat(cluster, 2, epoch: 1, members: Members);
        cluster.Shard(1).Replicas.Should().Equal(Members);
        cluster.Worker(4).Shards.Should().Equal(1);
        cluster.List(4)[0].GetProperty("bootstrap").GetBoolean().Should().BeFalse();
        cluster.List(2)[0].GetProperty("shard_info").GetProperty("replicas").GetArrayLength().Should().Be(3);
    }

    [Fact]
    public void Target_ThatRunsTheShard_BecomesAReplicaOnlyWithTheLeadersNextHeartbeat()
    {
        var cluster = Starting();

        Beat(cluster, 4, epoch: 1);
        Beat(cluster, 1, epoch: 1);
        cluster.Shard(1).Epoch.Should().Be(1);
        Beat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(2);
        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3, 4);
        cluster.Shard(1).RouteEpoch.Should().Be(2, "the response to this heartbeat gives the leader the new epoch");
    }

    [Fact]
    public void Target_WhileAMemberIsSilent_IsNotAdded()
    {
        var cluster = Starting();
        Beat(cluster, 4, epoch: 1);
        cluster.Silence(3);

        Beat(cluster, 4, epoch: 1);
        Beat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("the replica on worker 3 is silent");
    }

    [Fact]
    public void Target_WhileAMemberIsOverdueButNotYetMarkedUnhealthy_IsNotAdded()
    {
        var cluster = Starting();
        cluster.UnixMs += cluster.Current.Settings.UnhealthyAfterMs + 1;
        Beat(cluster, 1, epoch: 1);
        Beat(cluster, 4, epoch: 1);

        Beat(cluster, 2, epoch: 1);
        cluster.Worker(3).Healthy.Should().BeTrue("a new driver leader waits a while before it marks workers unhealthy");
        cluster.Shard(1).Epoch.Should().Be(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("the replica on worker 3 is silent");
        Beat(cluster, 3, epoch: 1);
        Beat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(2);
    }

    [Fact]
    public void Target_WhileAnInitialMemberHasNeverReportedTheShard_IsNotAdded()
    {
        var cluster = WithoutLeader();
        Beat(cluster, 2, epoch: 1);
        Beat(cluster, 3, epoch: 1);
        Beat(cluster, 2, epoch: 1);
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 3, 4, 1, CodedMessage.OfText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        Beat(cluster, 3, epoch: 1);
        Beat(cluster, 4, epoch: 1);

        Beat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(1, "worker 1 has sent no heartbeat since it got the shard");
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("worker 1");
    }

    [Fact]
    public void Removal_WhileAMemberIsOverdueButNotYetMarkedUnhealthy_IsNotOrdered()
    {
        var cluster = RemovalDue();
        cluster.UnixMs += cluster.Current.Settings.UnhealthyAfterMs + 1;
        Beat(cluster, 4, epoch: 2, index: 10);

        Beat(cluster, 2, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue, "only two of workers 2, 3 and 4 sent a recent heartbeat");
        Beat(cluster, 3, epoch: 2, index: 10);
        Beat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Membership_InTheFirstHeartbeatWithTheNewEpoch_IsIgnored()
    {
        var cluster = Adding();

        Beat(cluster, 2, epoch: 2, members: [1, 2, 3, 4]);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        Beat(cluster, 2, epoch: 2, members: [1, 2, 3, 4]);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
    }

    [Fact]
    public void Membership_FromANonLeader_IsIgnored()
    {
        var cluster = Adding();
        Beat(cluster, 2, epoch: 2);

        cluster.Do(Report(3, 2, leader: 2) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 3, 4])] });
        cluster.Do(Report(3, 2, leader: 2) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 3, 4])] });

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
    }

    [Fact]
    public void Membership_AfterTheLeaderRegisteredAgain_IsIgnoredUntilItReportsTheEpochAgain()
    {
        var cluster = Adding();
        Beat(cluster, 2, epoch: 2);
        cluster.Register(2);

        Beat(cluster, 2, epoch: 0, members: [1, 2, 3, 4]);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
    }

    [Fact]
    public void Progress_IsComparedWithTheOtherMembersPreviousHeartbeat()
    {
        var cluster = CatchingUp();
        Beat(cluster, 2, epoch: 2, index: 100);

        Beat(cluster, 4, epoch: 2, index: 40);
        Beat(cluster, 4, epoch: 2, index: 99);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Be("worker 4 has applied 99 of 100 log entries");
        Beat(cluster, 4, epoch: 2, index: 100);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void Progress_NotReported_CatchUpEndsAfterThirtySecondsAsARunningMember()
    {
        var cluster = CatchingUp();
        cluster.UnixMs += 29_000;
        Beat(cluster, 4, epoch: 2);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);

        cluster.UnixMs += 1_000;
        Beat(cluster, 4, epoch: 2);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void Progress_ReportedBeforeAMemberRegisteredAgain_DoesNotCount()
    {
        var cluster = CatchingUp();
        Beat(cluster, 2, epoch: 2, index: 100);
        cluster.Register(2);
        Beat(cluster, 2, epoch: 2);
        cluster.UnixMs += 30_000;

        Beat(cluster, 4, epoch: 2);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void Removal_AfterAnotherMemberRestarted_WaitsUntilThatMemberHasCaughtUp()
    {
        var cluster = RemovalDue();
        cluster.Register(3);
        Beat(cluster, 3, epoch: 0);
        Beat(cluster, 3, epoch: 2);

        Beat(cluster, 2, epoch: 2, index: 11);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue, "worker 3 may have restarted with an empty disk");
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should()
            .Be("worker 3 started 0 s ago and has yet to show that it has caught up");
        Beat(cluster, 3, epoch: 2, index: 10);
        Beat(cluster, 2, epoch: 2, index: 11);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Removal_AfterAnotherMemberOfAnIdleShardRestarted_WaitsForTheIdleTimeout()
    {
        var cluster = RemovalDue();
        cluster.Register(3);
        Beat(cluster, 3, epoch: 2);
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs - 1;
        Beat(cluster, 3, epoch: 2);
        Beat(cluster, 4, epoch: 2, index: 10);
        Beat(cluster, 2, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);

        cluster.UnixMs++;
        Beat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Removal_IsConfirmedOnlyByALeaderReportAtTheNewEpochWithoutTheSource()
    {
        var cluster = Removing();
        cluster.Shard(1).Replicas.Should().Equal(2, 3, 4);
        cluster.Worker(1).Shards.Should().Equal(1);

        Beat(cluster, 2, epoch: 2, members: [2, 3, 4], change: 8);
        Beat(cluster, 2, epoch: 3, members: [1, 2, 3, 4]);
        Beat(cluster, 2, epoch: 3, members: [1, 2, 3, 4]);
        cluster.Worker(1).Shards.Should().Equal(1);
        Beat(cluster, 2, epoch: 3, members: [2, 3, 4], change: 8);

        cluster.Worker(1).Shards.Should().BeEmpty();
        cluster.Shard(1).Move.Should().BeNull();
        cluster.Shard(1).FormerHosts.Should().ContainSingle(former => former.WorkerId == 1 && former.WasMember);
    }

    [Fact]
    public void Membership_ThatListsOnlyTheReporter_IsIgnored()
    {
        var cluster = Removing();
        Beat(cluster, 2, epoch: 3);

        Beat(cluster, 2, epoch: 3, members: [2], change: 9);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Membership_OlderThanTheLastAcceptedOne_IsIgnored()
    {
        var cluster = Removing();
        Beat(cluster, 2, epoch: 3);

        Beat(cluster, 2, epoch: 3, members: [2, 3, 4], change: 4);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void LostResponse_RevertsThePublishedEpochUntilTheLeaderReportsTheNewEpoch()
    {
        var cluster = Adding();

        Beat(cluster, 2, epoch: 1);
        cluster.Shard(1).RouteEpoch.Should().Be(1);
        cluster.Shard(1).RouteReplicas.Should().Equal(Members);
        Beat(cluster, 2, epoch: 1);
        cluster.Shard(1).RouteEpoch.Should().Be(1, "the published epoch does not flap");
        Beat(cluster, 2, epoch: 2);

        cluster.Shard(1).RouteEpoch.Should().Be(2);
        cluster.Shard(1).RouteReplicas.Should().Equal(1, 2, 3, 4);
    }

    [Fact]
    public void FormerMember_ThatStillRunsTheShard_IsNotFlaggedForAnUnassignedShard()
    {
        var cluster = Removing();
        Beat(cluster, 2, epoch: 3);
        Beat(cluster, 2, epoch: 3, members: [2, 3, 4], change: 8);

        Beat(cluster, 1, epoch: 3).IsAccepted.Should().BeTrue();

        cluster.Worker(1).StrangeShardId.Should().Be(0);
    }
}
