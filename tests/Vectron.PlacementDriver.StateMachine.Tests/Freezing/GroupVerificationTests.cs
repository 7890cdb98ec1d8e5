using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Tests.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Freezing;

/// <summary>
/// A freeze is ended by force before any leader has reported. The backup has the shard on workers 1 to 3, but worker 4
/// has since replaced worker 1.
/// </summary>
public sealed class GroupVerificationTests
{
    private const ulong Index = 1_000;

    private readonly ReturnScenario scenario = new();
    private readonly ulong nodeOfWorker4;

    public GroupVerificationTests() => nodeOfWorker4 = Shard.GetNodeId(4);

    private TestCluster Cluster => scenario.Cluster;

    private Shard Shard => scenario.Shard;

    [Fact]
    public void Move_WaitsUntilTheLeaderReportsTheExpectedMembers()
    {
        RestoreByForce(scenario.BeforeLeaving);
        Report(members: null, 1, 2, 3);
        scenario.Start(from: 1, to: 4).Message.Should().Contain("has not reported the members");

        Report(members: [1, 2, 3], 2);

        scenario.Start(from: 1, to: 4).Message.Should().BeEmpty();
    }

    [Fact]
    public void Wait_OutlastsAScrubAndADifferentList()
    {
        RestoreByForce(scenario.BeforeLeaving);
        Report(members: [2, 3, nodeOfWorker4], 1, 2, 3);
        var result = new ScrubResult(Cluster.Current.Revision, Index, [], []);

        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, Shard.Epoch, Shard.Replicas, [], result)]));

        Shard.NeedsScrub.Should().BeFalse();
        scenario.Start(from: 1, to: 4).Message.Should().Contain("freeze declare");
    }

    [Fact]
    public void ListOfAFollower_VerifiesNothing()
    {
        RestoreByForce(scenario.BeforeLeaving);

        Report(members: [1, 2, 3], 1, 3);

        Shard.IsGroupUnverified.Should().BeTrue();
    }

    [Fact]
    public void RemovedReplica_IsNamed_AndTheAdvisedFreezeAdoptsTheMember()
    {
        RestoreByForce(scenario.BeforeLeaving);
        Cluster.Apply(scenario.CreateHeartbeat(1, Index));
        Report(members: [2, 3, nodeOfWorker4], 2, 3);
        Cluster.Current.GetFindingsText("replicas-removed").Should().Contain("worker 1");

        Cluster.Apply(new DeclareRestore(""));
        Report(members: [2, 3, nodeOfWorker4], 2);
        Cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();

        Shard.Replicas.Select(Shard.GetNodeId).Should().Equal(2, 3, nodeOfWorker4);
        Shard.IsGroupUnverified.Should().BeNull();
    }

    [Fact]
    public void UnknownNodeId_StartsTheWait_WithoutAFreeze()
    {
        Cluster.Machine.Restore(scenario.BeforeLeaving);

        Report(members: [2, 3, nodeOfWorker4], 3, 2);

        scenario.Start(from: 1, to: 4).Message.Should().Contain("has not reported the members");
    }

    [Fact]
    public void Repair_DoesNotMakeTheLeaderRemoveTheUnknownMember_AndAdvisesAFreeze()
    {
        RestoreByForce(scenario.BeforeLeaving);
        Cluster.MarkDown(1);
        Report(members: [2, 3, nodeOfWorker4], 3, 2);
        Cluster.SendHeartbeat(4);
        Cluster.UnixMs += 5_000;

        MovePlanner.Plan(Cluster.Current).Should().BeEmpty();
        Cluster.Current.GetFinding("shards-under-replicated")!.Outlook.Should().Contain("'vectron-pd freeze declare'");
    }

    [Fact]
    public void DueRemovalOfTheBackup_IsNotSent()
    {
        scenario.Workers.DeadWorkers.Add(3);
        scenario.Workers.RunUntil(() => Shard.Move is { Phase: MovePhase.RemovalDue, TargetId: 1 });
        RestoreByForce(Cluster.Current);

        Cluster.UnixMs += 5_000;
        Report(members: null, nodeOfWorker4, 2, nodeOfWorker4, 2);

        MoveObstacle.Find(Cluster.Current, Shard)!.Code.Should().Be(MessageCode.GroupNotVerified);
    }

    [Fact]
    public void StartingMoveOfTheBackup_Ends()
    {
        scenario.Start(from: 3, to: 1).Message.Should().BeEmpty();

        RestoreByForce(Cluster.Current);

        Shard.Move.Should().BeNull();
        Shard.IsHost(1).Should().BeFalse();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RepairOfTheBackup_StartsItsTarget_OnlyIfThatIsNoMember(bool isTargetAMember)
    {
        scenario.Workers.DeadWorkers.Add(3);
        scenario.Workers.RunUntil(() => Shard.Move is { Phase: MovePhase.Removing, TargetId: 1 });
        RestoreByForce(Cluster.Current);
        ulong[] members = isTargetAMember ? [1, 2, nodeOfWorker4] : [2, nodeOfWorker4];

        Report(members: null, 2, nodeOfWorker4);
        Report(members, 2);

        Shard.LeavingWorkerId.Should().Be(0);
        Shard.IsHost(1).Should().Be(!isTargetAMember);
    }

    [Theory]
    [InlineData(true, 0, 0UL, Level13.VerifiedGroups, false)]
    [InlineData(false, 0, 0UL, Level13.VerifiedGroups, true)]
    [InlineData(true, 2, 0UL, Level13.VerifiedGroups, true)]
    [InlineData(true, 0, Index, Level13.VerifiedGroups, true)]
    [InlineData(true, 0, null, Level13.VerifiedGroups, false)]
    [InlineData(true, 0, 0UL, Level13.VerifiedGroups - 1, true)]
    public void TargetOfAForgottenMove_GetsItsList_OnlyIfItIsEmptyAndNoMember(
        bool isGroupReported, ulong leaderId, ulong? index, int level, bool isWithheld)
    {
        RestoreByForce(scenario.BeforeLeaving, level);
        Report(members: null, 1, 2, 3);
        Report(isGroupReported ? [1, 2, 3] : null, 2);

        Cluster.Apply(TestCluster.Heartbeat(4) with
        {
            RunningShards = [1],
            Leaders = [new(1, leaderId)],
            Progress = index is null ? [] : [new(1, index.Value, 0)],
        });

        Cluster.Worker(4).AreAssignmentsWithheld.Should().Be(isWithheld);
    }

    [Fact]
    public void Level12_DoesNotWait_UntilItsLevelIsRaised()
    {
        RestoreByForce(scenario.BeforeLeaving, Level13.VerifiedGroups - 1);
        Report(members: null, 1, 2, 3);
        var atLevel12 = Cluster.Current;
        scenario.Start(from: 1, to: 4).Message.Should().BeEmpty();

        Cluster.Machine.Restore(atLevel12);
        Cluster.Apply(new RaiseFeatureLevel(Level13.VerifiedGroups));

        scenario.Start(from: 1, to: 4).Message.Should().Contain("has not reported the members");
    }

    private void Report(ulong[]? members, params ulong[] nodeIds)
    {
        foreach (var nodeId in nodeIds)
        {
            Cluster.Apply(scenario.CreateHeartbeat(nodeId, Index, leader: 2, members));
        }
    }

    private void RestoreByForce(PlacementSnapshot backup, int level = FeatureLevels.Newest)
    {
        var restored = RestoreSteps.CreateCluster(level);
        restored.UnixMs = Cluster.UnixMs;
        restored.Restore(backup with { Identity = RestoreSteps.NewIdentity, FeatureLevel = level })
            .Message.Should().BeEmpty();
        Cluster.Machine.Restore(restored.Current);
        Cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().BeEmpty();
    }
}
