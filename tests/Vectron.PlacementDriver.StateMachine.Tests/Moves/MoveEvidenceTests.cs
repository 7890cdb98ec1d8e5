using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>
/// Tests which heartbeats advance a move. The shard is on workers 1 to 3, and worker 2 leads it. One replica moves from
/// worker 1 (the source) to worker 4 (the target).
/// </summary>
public sealed class MoveEvidenceTests
{
    [Fact]
    public void Target_BeforeItRunsTheShard_IsNotAmongTheReplicas()
    {
        var cluster = CreateInStartingPhase();

        SendHeartbeat(cluster, 2, epoch: 1, members: InitialMembers);
        cluster.Shard(1).Replicas.Should().Equal(InitialMembers);
        cluster.Worker(4).Shards.Should().Equal(1);
        cluster.GetAssignments(4)[0].GetProperty("bootstrap").GetBoolean().Should().BeFalse();
        cluster.GetAssignments(2)[0].GetProperty("shard_info").GetProperty("replicas").GetArrayLength().Should().Be(3);
    }

    [Fact]
    public void Target_ThatRunsTheShard_BecomesAReplicaOnlyWithTheLeadersNextHeartbeat()
    {
        var cluster = CreateInStartingPhase();

        SendHeartbeat(cluster, 4, epoch: 1);
        SendHeartbeat(cluster, 1, epoch: 1);
        cluster.Shard(1).Epoch.Should().Be(1);
        SendHeartbeat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(2);
        cluster.Shard(1).Replicas.Should().Equal(1, 2, 3, 4);
        cluster.Shard(1).RouteEpoch.Should().Be(2, "the response to this heartbeat gives the leader the new epoch");
    }

    [Fact]
    public void Target_WhileAMemberIsSilent_IsNotAdded()
    {
        var cluster = CreateInStartingPhase();
        SendHeartbeat(cluster, 4, epoch: 1);
        cluster.MarkUnhealthy(3);

        SendHeartbeat(cluster, 4, epoch: 1);
        SendHeartbeat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("the replica on worker 3 is silent");
    }

    [Fact]
    public void Target_WhileAHeartbeatFromAMemberIsOverdue_IsNotAdded()
    {
        var cluster = CreateInStartingPhase();
        cluster.UnixMs += cluster.Current.Settings.UnhealthyAfterMs + 1;
        SendHeartbeat(cluster, 1, epoch: 1);
        SendHeartbeat(cluster, 4, epoch: 1);

        SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Worker(3).Healthy.Should().BeTrue("worker 3 has not been marked unhealthy yet, as can happen just after the driver elects a new leader");
        cluster.Shard(1).Epoch.Should().Be(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("the replica on worker 3 is silent");
        SendHeartbeat(cluster, 3, epoch: 1);
        SendHeartbeat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(2);
    }

    [Fact]
    public void Target_WhileAnInitialMemberHasNeverReportedTheShard_IsNotAdded()
    {
        var cluster = CreateWithoutLeader();
        SendHeartbeat(cluster, 2, epoch: 1);
        SendHeartbeat(cluster, 3, epoch: 1);
        SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 3, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        SendHeartbeat(cluster, 3, epoch: 1);
        SendHeartbeat(cluster, 4, epoch: 1);

        SendHeartbeat(cluster, 2, epoch: 1);

        cluster.Shard(1).Epoch.Should().Be(1, "worker 1 has sent no heartbeat since it got the shard");
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("worker 1");
    }

    [Fact]
    public void Removal_WhileAHeartbeatFromAMemberIsOverdue_DoesNotStart()
    {
        var cluster = CreateInRemovalDuePhase();
        cluster.UnixMs += cluster.Current.Settings.UnhealthyAfterMs + 1;
        SendHeartbeat(cluster, 4, epoch: 2, index: 10);

        SendHeartbeat(cluster, 2, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue, "only two of workers 2, 3 and 4 sent a recent heartbeat");
        SendHeartbeat(cluster, 3, epoch: 2, index: 10);
        SendHeartbeat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void MembershipReport_InTheFirstHeartbeatWithTheNewEpoch_IsIgnored()
    {
        var cluster = CreateInAddingPhase();

        SendHeartbeat(cluster, 2, epoch: 2, members: [1, 2, 3, 4]);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        SendHeartbeat(cluster, 2, epoch: 2, members: [1, 2, 3, 4]);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
    }

    [Fact]
    public void MembershipReport_FromANonLeader_IsIgnored()
    {
        var cluster = CreateInAddingPhase();
        SendHeartbeat(cluster, 2, epoch: 2);

        cluster.Apply(CreateHeartbeat(3, 2, leader: 2) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 3, 4])] });
        cluster.Apply(CreateHeartbeat(3, 2, leader: 2) with { Memberships = [new ShardMembershipReport(1, 9, [1, 2, 3, 4])] });

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
    }

    [Fact]
    public void MembershipReport_AfterTheLeaderRestarted_IsIgnoredUntilTheLeaderReportsTheEpochAgain()
    {
        var cluster = CreateInAddingPhase();
        SendHeartbeat(cluster, 2, epoch: 2);
        cluster.Register(2);

        SendHeartbeat(cluster, 2, epoch: 0, members: [1, 2, 3, 4]);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
    }

    [Fact]
    public void CatchUp_EndsWhenTheTargetReachesTheIndexThatAnotherMemberReportedEarlier()
    {
        var cluster = CreateInCatchingUpPhase();
        SendHeartbeat(cluster, 2, epoch: 2, index: 100);

        SendHeartbeat(cluster, 4, epoch: 2, index: 40);
        SendHeartbeat(cluster, 4, epoch: 2, index: 99);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Be("worker 4 has applied 99 of 100 log entries");
        SendHeartbeat(cluster, 4, epoch: 2, index: 100);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void CatchUp_WithoutProgressReports_EndsAfterThirtySeconds()
    {
        var cluster = CreateInCatchingUpPhase();
        cluster.UnixMs += 29_000;
        SendHeartbeat(cluster, 4, epoch: 2);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);

        cluster.UnixMs += 1_000;
        SendHeartbeat(cluster, 4, epoch: 2);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void CatchUp_IgnoresAnIndexThatAMemberReportedBeforeItRestarted()
    {
        var cluster = CreateInCatchingUpPhase();
        SendHeartbeat(cluster, 2, epoch: 2, index: 100);
        cluster.Register(2);
        SendHeartbeat(cluster, 2, epoch: 2);
        cluster.UnixMs += 30_000;

        SendHeartbeat(cluster, 4, epoch: 2);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }

    [Fact]
    public void Removal_AfterAnotherMemberRestarted_WaitsUntilThatMemberHasCaughtUp()
    {
        var cluster = CreateInRemovalDuePhase();
        cluster.Register(3);
        SendHeartbeat(cluster, 3, epoch: 0);
        SendHeartbeat(cluster, 3, epoch: 2);

        SendHeartbeat(cluster, 2, epoch: 2, index: 11);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue, "worker 3 may have restarted with an empty disk");
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should()
            .Be("worker 3 has started recently, so the removal waits for up to 300 s more");
        SendHeartbeat(cluster, 3, epoch: 2, index: 10);
        SendHeartbeat(cluster, 2, epoch: 2, index: 11);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Removal_AfterAnotherMemberOfAnIdleShardRestarted_WaitsForTheIdleTimeout()
    {
        var cluster = CreateInRemovalDuePhase();
        cluster.Register(3);
        SendHeartbeat(cluster, 3, epoch: 2);
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs - 1;
        SendHeartbeat(cluster, 3, epoch: 2);
        SendHeartbeat(cluster, 4, epoch: 2, index: 10);
        SendHeartbeat(cluster, 2, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);

        cluster.UnixMs++;
        SendHeartbeat(cluster, 2, epoch: 2, index: 10);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Removal_IsConfirmedOnlyWhenTheLeaderHasTheNewEpochAndNoLongerListsTheSource()
    {
        var cluster = CreateInRemovingPhase();
        cluster.Shard(1).Replicas.Should().Equal(2, 3, 4);
        cluster.Worker(1).Shards.Should().Equal(1);

        SendHeartbeat(cluster, 2, epoch: 2, members: [2, 3, 4], configChangeId: 8);
        SendHeartbeat(cluster, 2, epoch: 3, members: [1, 2, 3, 4]);
        SendHeartbeat(cluster, 2, epoch: 3, members: [1, 2, 3, 4]);
        cluster.Worker(1).Shards.Should().Equal(1);
        SendHeartbeat(cluster, 2, epoch: 3, members: [2, 3, 4], configChangeId: 8);

        cluster.Worker(1).Shards.Should().BeEmpty();
        cluster.Shard(1).Move.Should().BeNull();
        cluster.Shard(1).FormerHosts.Should().ContainSingle(former => former.WorkerId == 1 && former.WasMember);
    }

    [Fact]
    public void MembershipReport_ThatListsOnlyItsSender_IsIgnored()
    {
        var cluster = CreateInRemovingPhase();
        SendHeartbeat(cluster, 2, epoch: 3);

        SendHeartbeat(cluster, 2, epoch: 3, members: [2], configChangeId: 9);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void MembershipReport_OlderThanTheLastAcceptedOne_IsIgnored()
    {
        var cluster = CreateInRemovingPhase();
        SendHeartbeat(cluster, 2, epoch: 3);

        SendHeartbeat(cluster, 2, epoch: 3, members: [2, 3, 4], configChangeId: 4);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void LostHeartbeatResponse_RevertsThePublishedEpochUntilTheLeaderReportsTheNewEpoch()
    {
        var cluster = CreateInAddingPhase();

        SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Shard(1).RouteEpoch.Should().Be(1);
        cluster.Shard(1).RouteReplicas.Should().Equal(InitialMembers);
        SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Shard(1).RouteEpoch.Should().Be(1, "once reverted, the published epoch stays at 1 until the leader reports epoch 2");
        SendHeartbeat(cluster, 2, epoch: 2);

        cluster.Shard(1).RouteEpoch.Should().Be(2);
        cluster.Shard(1).RouteReplicas.Should().Equal(1, 2, 3, 4);
    }

    [Fact]
    public void FormerMember_ThatStillRunsTheShard_IsNotFlaggedForAnUnassignedShard()
    {
        var cluster = CreateInRemovingPhase();
        SendHeartbeat(cluster, 2, epoch: 3);
        SendHeartbeat(cluster, 2, epoch: 3, members: [2, 3, 4], configChangeId: 8);

        SendHeartbeat(cluster, 1, epoch: 3).IsAccepted.Should().BeTrue();

        cluster.Worker(1).StrangeShardId.Should().Be(0);
    }
}
