using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>The old driver finishes a move after the import, so the group lacks one of the imported replicas.</summary>
public sealed class ReplicaRemovedAfterImportTests
{
    private const string Check = "replicas-removed";

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public void Freeze_AsDoctorAdvises_DropsOnlyTheRemovedReplica(ulong removedId, bool seemsToRun)
    {
        var group = new ImportedGroup(epoch: 2, [1, 2, 3, 4]) { RemovedMembersSeemToRun = seemsToRun };
        group.Members.Remove(removedId);
        group.Run(seconds: 30);
        group.State.GetFindingsText(Check).Should()
            .ContainAll($"its group has removed, on worker {removedId}", "freeze declare", "freeze leave");
        group.State.GetFinding("replicas-outside-group").Should().BeNull();
        NeededWorkers.Find(group.State).Should().BeEmpty("the scrubber must not wait for that replica");

        group.Apply(new DeclareRestore(""));
        group.Run(seconds: 20);
        group.Apply(new LeaveFreeze(Force: false));
        group.Run(seconds: 30);

        group.Shard.Replicas.Should().HaveCount(3).And.Equal(group.Members);
        group.State.GetReplica(group.Shard, 4).Reason.Should().Be(CopyReason.Late);
        group.State.GetFinding(Check).Should().BeNull();
        NeededWorkers.Find(group.State).Should().BeEmpty();
        group.Scrub([]);
        group.Shard.NeedsScrub.Should().BeFalse();
    }

    // At epoch 4, only the copy on worker 1 counts as complete.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Route_AfterTheOnlyCompleteCopyWasRemoved_NamesTheMembers(bool seemsToRun)
    {
        var group = new ImportedGroup(epoch: 4, [1, 2, 3, 4]) { RemovedMembersSeemToRun = seemsToRun };
        group.Run(seconds: 10);
        GetRouteTargets(group).Should().Equal(1);

        group.Members.Remove(1);
        group.Run(seconds: 30);

        GetRouteTargets(group).Should().Equal(2, 3, 4);
        ShardRouter.Find(group.State, group.State.Collections["docs"], "v").Worker!.Id.Should().Be(2);
    }

    [Fact]
    public void Route_WhileAllMembersAreSilent_LeavesOutTheRemovedReplica()
    {
        var group = new ImportedGroup(epoch: 9, [1, 2, 3, 4]);
        group.Members.Remove(1);
        group.Run(seconds: 30);

        group.Cluster.MarkUnhealthy(2, 3, 4);

        GetRouteTargets(group).Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Freeze_WithASearchOnlyMemberLeftInTheGroup_NeedsForceAndKeepsTheOtherCopies()
    {
        var group = new ImportedGroup(epoch: 2, [1, 2, 3, 4]);
        var searchOnlyId = group.Cluster.Register(9, "", "search_only").Id;
        group.Apply(new DeclareRestore(""));
        group.Apply(TestCluster.Heartbeat(1) with { Memberships = [new(1, 400, [1, 2, 4, searchOnlyId])] });

        group.Cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();
        group.Apply(new LeaveFreeze(Force: true));

        group.Shard.Replicas.Should().Equal(1UL, 2UL, 4UL);
    }

    [Fact]
    public void AcceptLoss_WhileARemovedReplicaSeemsToRun_RemovesNoMember()
    {
        var group = new ImportedGroup(epoch: 2, [1, 2, 3, 4]) { RemovedMembersSeemToRun = true };
        group.Members.Remove(3);
        group.Run(seconds: 30);

        group.AcceptLoss();
        group.Run(seconds: 300);

        group.Members.Should().Equal(1UL, 2UL, 4UL);
    }

    [Theory]
    [InlineData(Level8.RemovedReplicas, 1, 0, true)]
    [InlineData(Level8.RemovedReplicas, 2, 0, false)]
    [InlineData(Level8.RemovedReplicas, 1, 1, false)]
    [InlineData(Level8.RemovedReplicas - 1, 1, 0, false)]
    public void Report_CountsOnlyFromALeaderWithTheCurrentList(int level, ulong senderId, ulong epochLag, bool counts)
    {
        var group = new ImportedGroup(epoch: 1, [1, 2, 3], level);
        group.Run(seconds: 10);
        group.Apply(TestCluster.Heartbeat(3));
        var heartbeat = TestCluster.Heartbeat(senderId) with
        {
            RunningShards = [1],
            Progress = [new(1, 500, group.Shard.Epoch - epochLag)],
        };

        group.Apply(heartbeat with { Memberships = [new(1, 400, [1, 2])] });
        (group.State.GetFinding(Check) is not null).Should().Be(counts);

        group.Apply(heartbeat with { Memberships = [new(1, 401, [1, 2, 3])] });
        group.State.GetFinding(Check).Should().BeNull();
    }

    private static IEnumerable<ulong> GetRouteTargets(ImportedGroup group) =>
        ShardRouter.GetRoute(group.State, group.Shard).Targets.Select(worker => worker.Id);
}
