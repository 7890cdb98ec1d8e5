using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>
/// Tests simulated shard groups with realistic election and catch-up times, including how they detect unsafe requests.
/// </summary>
public sealed class RealisticShardGroupsTests
{
    private readonly Timeline timeline = new(DateTimeOffset.UnixEpoch);
    private readonly ShardGroups groups;

    public RealisticShardGroupsTests()
    {
        groups = new ShardGroups(1, timeline, GroupTimings.Realistic);
        var initialMembers = ImmutableSortedDictionary.CreateRange(
            Enumerable.Range(1, 3).Select(id => KeyValuePair.Create((ulong)id, $"r{id}:1")));
        foreach (var id in initialMembers.Keys)
        {
            groups.Bootstrap(1, "docs", id, initialMembers);
        }

        Advance(seconds: 5);
    }

    private ulong Leader => groups.GetView(1)!.Leader;

    private ulong[] Followers => [.. new ulong[] { 1, 2, 3 }.Where(id => id != Leader)];

    [Fact]
    public void Stop_Leader_FollowersReportTheOldLeaderUntilANewOneIsElected()
    {
        var oldLeader = Leader;
        var follower = Followers[0];

        groups.Stop(1, oldLeader);

        Leader.Should().Be(0);
        groups.GetLeaderKnownTo(1, follower).Should().Be(oldLeader, "the follower has not yet noticed that the leader stopped");
        Advance(seconds: 4);
        Leader.Should().NotBe(0).And.NotBe(oldLeader);
        groups.GetLeaderKnownTo(1, follower).Should().Be(Leader);
    }

    [Fact]
    public void TryAddMember_NewMember_HasTheDataOnlyAfterCatchingUp()
    {
        groups.TryWrite(1).Should().BeTrue();
        groups.Start(1, 4);
        groups.GetLeaderKnownTo(1, 4).Should().Be(0, "a joining replica does not start an election");

        groups.TryAddMember(1, Leader, 4, "r4:1").IsCommitted.Should().BeTrue();

        groups.GetAppliedIndex(1, 4).Should().Be(0);
        groups.GetHealth(1)!.Value.Should().Be(new GroupHealth(Leader, MemberCount: 4, LiveCount: 3, CaughtUpCount: 3));
        Advance(seconds: 15);
        groups.GetAppliedIndex(1, 4).Should().Be(groups.GetView(1)!.LastWriteIndex).And.NotBe(0);
        groups.GetHealth(1)!.Value.LiveCount.Should().Be(4);
    }

    [Fact]
    public void TryAddMember_WhileAMemberIsDown_BlocksWritesUntilTheNewMemberCatchesUp()
    {
        groups.Stop(1, Followers[0]);
        groups.Start(1, 4);

        groups.TryAddMember(1, Leader, 4, "r4:1").IsCommitted.Should().BeTrue();

        groups.TryWrite(1).Should().BeFalse("only two of four members can acknowledge a write");
        Advance(seconds: 15);
        groups.TryWrite(1).Should().BeTrue();
    }

    [Fact]
    public void TryAddMember_LongAfterAMemberDied_IsReportedAsUnsafe()
    {
        groups.Stop(1, Followers[0]);
        Advance(seconds: 120);

        var change = groups.TryAddMember(1, Leader, 4, "r4:1");

        change.IsCommitted.Should().BeTrue();
        change.Problem.Should().Contain("was down");
    }

    [Fact]
    public void TryAddMember_RequestedBeforeAMemberDied_IsAllowed()
    {
        groups.RecordEpochSeen(1, epoch: 2);
        groups.Stop(1, Followers[0]);
        Advance(seconds: 120);

        groups.TryAddMember(1, Leader, 4, "r4:1", epoch: 2).Should().Be(new GroupChangeResult(true));
    }

    [Fact]
    public void TryAddMember_FormerMember_IdIsRefusedButAddressCanBeReused()
    {
        groups.TryTransferLeadership(1, Leader, 1);
        groups.TryRemoveMember(1, 1, 2).IsCommitted.Should().BeTrue();

        var sameIdResult = groups.TryAddMember(1, 1, 2, "r9:1");
        var sameAddressResult = groups.TryAddMember(1, 1, 9, "r2:1");

        sameIdResult.IsCommitted.Should().BeFalse();
        sameIdResult.Problem.Should().Contain("former member");
        sameAddressResult.Should().Be(new GroupChangeResult(true), "the former member's address is free again");
    }

    [Fact]
    public void TryAddMember_AtACurrentMembersAddress_IsRefusedAndReported()
    {
        var change = groups.TryAddMember(1, Leader, 9, "r2:1");

        change.IsCommitted.Should().BeFalse();
        change.Problem.Should().Contain("which another member uses");
    }

    [Fact]
    public void TryRemoveMember_LiveReplicaWithoutAReplacement_IsReportedAsUnsafe()
    {
        Advance(seconds: 360);

        var change = groups.TryRemoveMember(1, Leader, Followers[0]);

        change.Problem.Should().Contain("has only 2 complete replicas left instead of 3");
    }

    [Fact]
    public void TryRemoveMember_AfterTheReplacementCaughtUp_IsAllowed()
    {
        Advance(seconds: 360);
        groups.Start(1, 4);
        groups.TryAddMember(1, Leader, 4, "r4:1");
        Advance(seconds: 15);

        groups.TryRemoveMember(1, Leader, Followers[0]).Should().Be(new GroupChangeResult(true));
    }

    [Fact]
    public void TryRemoveMember_AnotherMemberWasWiped_IsUnsafeOnlyIfRequestedAfterTheWipe()
    {
        Advance(seconds: 360);
        groups.Start(1, 4);
        groups.TryAddMember(1, Leader, 4, "r4:1");
        Advance(seconds: 15);
        groups.RecordEpochSeen(1, epoch: 3);
        Advance(seconds: 1);
        var wipedMember = Followers[0];
        groups.Stop(1, wipedMember);
        groups.LoseDisk(1, wipedMember);
        groups.Start(1, wipedMember);
        Advance(seconds: 1);
        groups.RecordEpochSeen(1, epoch: 4);

        groups.TryRemoveMember(1, Leader, 4, epoch: 3).Should().Be(new GroupChangeResult(true));
        groups.TryRemoveMember(1, Leader, Followers[1], epoch: 4).Problem.Should().Contain("lost its replica");
    }

    [Fact]
    public void TryRemoveMember_DeadReplica_IsAllowed()
    {
        Advance(seconds: 360);
        groups.Stop(1, Followers[0]);
        Advance(seconds: 600);

        groups.TryRemoveMember(1, Leader, Followers[0]).Should().Be(new GroupChangeResult(true));
    }

    [Fact]
    public void Bootstrap_AfterDiskLoss_IsRefusedOnceALeaderWasReported()
    {
        groups.Stop(1, 2);
        groups.LoseDisk(1, 2);
        groups.Bootstrap(1, "docs", 2, groups.GetView(1)!.Members).Should().Be(StartOutcome.Running, "until a leader is reported, the driver cannot tell a lost disk from a restart");
        groups.Stop(1, 2);
        groups.RecordLeadersReported([1]);

        groups.Bootstrap(1, "docs", 2, groups.GetView(1)!.Members).Should().Be(StartOutcome.AlreadyBootstrapped);
    }

    [Fact]
    public void ShardsWithDataLoss_AllDisksLost_ContainsTheShard()
    {
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            groups.ShardsWithDataLoss.Should().BeEmpty();
            groups.Stop(1, id);
            groups.LoseDisk(1, id);
        }

        groups.ShardsWithDataLoss.Should().Equal(1ul);
        groups.RecordShardsDeleted("none", [1]);
        groups.ShardsWithDataLoss.Should().BeEmpty("the shard was deleted");
    }

    private void Advance(int seconds)
    {
        // A simulated group advances only when it is accessed, so access this group every second, as running workers
        // would.
        for (var i = 0; i < seconds; i++)
        {
            timeline.RunUntil(timeline.Elapsed + TimeSpan.FromSeconds(1));
            groups.GetView(1);
        }
    }
}
