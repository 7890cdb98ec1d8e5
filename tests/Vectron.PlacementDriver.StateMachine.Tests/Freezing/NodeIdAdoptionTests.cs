using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Tests.Moves;

namespace Vectron.PlacementDriver.StateMachine.Tests.Freezing;

/// <summary>A restored state meets a group whose workers have left and returned since the backup.</summary>
public sealed class NodeIdAdoptionTests
{
    private readonly ReturnScenario scenario = new();

    private TestCluster Cluster => scenario.Cluster;

    private Shard Shard => scenario.Shard;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LeaveFreeze_AdoptsTheNodeIdOfAReturnedWorker_WithAnUnprovenCopy(bool isReplicaInBackup)
    {
        var backup = isReplicaInBackup ? scenario.BeforeLeaving : Cluster.Current;
        scenario.Move(from: 4, to: 1);
        var nodeId = Shard.GetNodeId(1);

        RestoreAndLeaveFreeze(backup);

        Shard.Replicas.Should().BeEquivalentTo([1UL, 2UL, 3UL]);
        Shard.GetNodeId(1).Should().Be(nodeId);
        Cluster.Current.GetReplica(Shard, 1).Should().Match<Replica>(replica =>
            replica.Reason == CopyReason.Late && !replica.IsInitialMember && !replica.IsStopped);
        Shard.IsFormerHost(1).Should().BeFalse();
        scenario.Workers.RunFor(120_000);
        scenario.Workers.Violations.Should().BeEmpty();
        scenario.Workers[1].Members.Select(scenario.Workers[1].GetMemberNodeId).Should().Equal(nodeId, 2, 3);
    }

    [Theory]
    [InlineData(MovePhase.Starting)]
    [InlineData(MovePhase.Adding)]
    public void LeaveFreeze_DropsAMoveWhoseNodeIdMayBeUsedUp(MovePhase phaseInBackup)
    {
        scenario.Start(from: 3, to: 1);
        scenario.RunUntil(phaseInBackup);
        var (backup, usedNodeId) = (Cluster.Current, Shard.GetNodeId(1));
        scenario.RunUntil(MovePhase.CatchingUp);
        Cluster.Apply(new CancelMove(1)).IsAccepted.Should().BeTrue();
        scenario.Finish();

        RestoreAndLeaveFreeze(backup);

        Shard.Move.Should().BeNull();
        scenario.Workers.RunFor(15_000);
        scenario.Move(from: 3, to: 1);
        Shard.GetNodeId(1).Should().BeGreaterThan(usedNodeId);
        Cluster.ShouldBeHealthy(scenario.Workers);
    }

    [Fact]
    public void Freeze_IgnoresAMemberListThatNamesAFormerReplica()
    {
        scenario.Move(from: 4, to: 1);
        Cluster.Apply(new DeclareRestore(""));

        Cluster.Apply(scenario.CreateHeartbeat(2, index: 9, leader: 2, members: [1, 2, 3]));

        Shard.Reported.Should().BeNull();
    }

    [Fact]
    public void Freeze_IgnoresAMemberListThatGivesItsSenderAnotherNodeId()
    {
        Cluster.Apply(new DeclareRestore(""));
        ulong[] members = [.. Shard.Replicas.Select(id => NodeId.Create(Shard.Epoch + 1, id))];

        Cluster.Apply(scenario.CreateHeartbeat(2, index: 9, leader: 2, members));

        Shard.Reported.Should().BeNull();
    }

    [Fact]
    public void Heartbeat_OfAnUnknownReplica_StillShowsALaterState()
    {
        scenario.Move(from: 4, to: 1);
        Cluster.Machine.Restore(scenario.BeforeLeaving);

        scenario.Workers.SendHeartbeat(1);

        Cluster.Worker(1).ShowsLaterState.Should().BeTrue();
    }

    private void RestoreAndLeaveFreeze(PlacementSnapshot backup)
    {
        var restored = RestoreSteps.CreateCluster();
        restored.UnixMs = Cluster.UnixMs;
        restored.Restore(backup with { Identity = RestoreSteps.NewIdentity }).Message.Should().BeEmpty();
        Cluster.Machine.Restore(restored.Current);
        scenario.Workers.RunFor(20_000);
        Cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();
    }
}
