using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Workers;

/// <content>Tests a worker's heartbeats, and the membership changes that it makes as a leader.</content>
public sealed partial class SimulatedWorkerTests
{
    [Fact]
    public void CreateHeartbeat_OnlyTheLeaderReportsMembership_Every15Seconds()
    {
        Bootstrap(1, 2, 3);
        var leader = (int)groups.GetView(1)!.Leader;
        var follower = leader == 1 ? 2 : 1;

        var first = workers[leader - 1].CreateHeartbeat(now);
        now += TimeSpan.FromSeconds(10);
        var second = workers[leader - 1].CreateHeartbeat(now);
        now += TimeSpan.FromSeconds(5);
        var third = workers[leader - 1].CreateHeartbeat(now);

        first.ShardMembership.Should().ContainSingle().Which.NodeIds.Should().Equal(1ul, 2ul, 3ul);
        second.ShardMembership.Should().BeEmpty();
        third.ShardMembership.Should().ContainSingle();
        workers[follower - 1].CreateHeartbeat(now).ShardMembership.Should().BeEmpty();
    }

    [Theory]
    [InlineData(WorkerKind.Today, 0)]
    [InlineData(WorkerKind.FullSnapshots, 5)]
    [InlineData(WorkerKind.ForgetsIndex, 5)]
    public void CreateHeartbeat_NoWriteSinceProcessStart_ReportsTheIndexOfItsKind(WorkerKind kind, ulong expected)
    {
        workers[0].Profile = workers[0].Profile with { Kind = kind };
        Bootstrap(1, 2, 3);
        workers[0].CreateHeartbeat(now).ShardProgress.Single().AppliedIndex.Should().Be(0);
        groups.TryWrite(1).Should().BeTrue();
        workers[0].CreateHeartbeat(now).ShardProgress.Single().AppliedIndex.Should().Be(5, "three initial members and an election come first");

        Restart(1);
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)));

        workers[0].CreateHeartbeat(now).ShardProgress.Single().AppliedIndex.Should().Be(expected);
        groups.TryWrite(1);
        workers[0].CreateHeartbeat(now).ShardProgress.Single().AppliedIndex
            .Should().BeGreaterThan(5).And.Be(groups.GetView(1)!.LastWriteIndex);
    }

    [Fact]
    public void CreateHeartbeat_FirstAfterRestart_ReportsNoShards()
    {
        Bootstrap(1, 2, 3);

        Restart(1);

        var heartbeat = workers[0].CreateHeartbeat(now);
        heartbeat.RunningShards.Should().BeEmpty();
        heartbeat.ShardProgress.Should().BeEmpty();
        heartbeat.ShardLeaderInfo.Should().BeEmpty();
        disks[0].Directories.Keys.Should().Equal([1ul], "the disk's data survives a restart");
    }

    [Fact]
    public void ApplyAssignments_AfterRestart_StartsFromDiskAndAcceptsALowerEpoch()
    {
        Bootstrap(1, 2, 3);
        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)), epoch: 9);
        Restart(1);

        ApplyAssignments(1, ToJsonArray(CreateAssignment(1, bootstrap: false, 1, 2, 3)), epoch: 3);

        workers[0].RunningShards.Should().Equal(1ul);
        tally.Restarted.Should().Be(1);
    }

    [Fact]
    public void Stop_Leader_AnotherMemberIsElected()
    {
        Bootstrap(1, 2, 3);
        var leader = groups.GetView(1)!.Leader;

        workers[leader - 1].Stop();

        groups.GetView(1)!.Leader.Should().NotBe(leader).And.NotBe(0);
    }

    [Fact]
    public void ApplyAssignments_AssignedReplicaIsNotAMember_LeaderAddsItAsVoter()
    {
        var leader = BootstrapAndGetLeader(1, 2, 3);

        ApplyAssignments(leader, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 2, 1, 2, 3, 4)));

        groups.GetView(1)!.Members.Keys.Should().Equal(1ul, 2ul, 3ul, 4ul);
    }

    [Fact]
    public void ApplyAssignments_NewMemberHasNoAddress_LeaderDoesNotAddIt()
    {
        var leader = BootstrapAndGetLeader(1, 2, 3);
        var assignment = CreateAssignment(1, bootstrap: false, epoch: 2, 1, 2, 3, 4);
        assignment["initial_members"]!.AsObject().Remove("4");

        ApplyAssignments(leader, ToJsonArray(assignment));

        groups.GetView(1)!.Members.Keys.Should().Equal(1ul, 2ul, 3ul);
    }

    [Fact]
    public void ApplyAssignments_MemberIsNotAssigned_LeaderRemovesItPermanently()
    {
        var leader = BootstrapAndGetLeader(1, 2, 3);
        var followers = Enumerable.Range(1, 3).Where(id => id != leader).ToArray();

        ApplyAssignments(leader, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 2, leader, followers[0])));
        var before = now;
        var problems = ApplyAssignments(leader, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 3, leader, followers[0], followers[1])));

        groups.GetView(1)!.Members.Should().NotContainKey((ulong)followers[1]);
        (now - before).Should().Be(TimeSpan.FromSeconds(10), "re-adding a former member fails only after the timeout");
        problems.Should().ContainSingle().Which.Should().Contain("former member");
        tally.FailedChanges.Should().Be(1);
    }

    [Fact]
    public void ApplyAssignments_MemberIsNotAssigned_FollowerDoesNothing()
    {
        var leader = BootstrapAndGetLeader(1, 2, 3);
        var follower = leader == 1 ? 2 : 1;

        ApplyAssignments(follower, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 2, leader, follower)));

        groups.GetView(1)!.Members.Should().HaveCount(3);
    }

    [Fact]
    public void ApplyAssignments_LeaderIsNotAssigned_TransfersLeadershipAndAcksOnce()
    {
        var leader = BootstrapAndGetLeader(1, 2, 3);
        var followers = Enumerable.Range(1, 3).Where(id => id != leader).ToArray();

        ApplyAssignments(leader, ToJsonArray(CreateAssignment(1, bootstrap: false, epoch: 2, followers)));

        var view = groups.GetView(1)!;
        view.Leader.Should().BeOneOf((ulong)followers[0], (ulong)followers[1]);
        view.Members.Should().HaveCount(3, "the old leader stays a member until the new leader removes it");
        workers[leader - 1].CreateHeartbeat(now).LeaderTransferAcks.Should().ContainSingle()
            .Which.ToNodeId.Should().Be(view.Leader);
        workers[leader - 1].CreateHeartbeat(now).LeaderTransferAcks.Should().BeEmpty();
    }
}
