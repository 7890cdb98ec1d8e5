using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>
/// Tests shard groups with realistic election and catch-up times, and their detection of unsafe requests.
/// </summary>
public sealed class LifelikeGroupsTests
{
    private readonly Timeline time = new(DateTimeOffset.UnixEpoch);
    private readonly ShardGroups groups;

    public LifelikeGroupsTests()
    {
        groups = new ShardGroups(1, time, GroupTimings.Realistic);
        var initialMembers = ImmutableSortedDictionary.CreateRange(
            Enumerable.Range(1, 3).Select(id => KeyValuePair.Create((ulong)id, $"r{id}:1")));
        foreach (var id in initialMembers.Keys)
        {
            groups.Bootstrap(1, "docs", id, initialMembers);
        }

        Advance(seconds: 5);
    }

    private ulong Leader => groups.View(1)!.Leader;

    private ulong[] Followers => [.. new ulong[] { 1, 2, 3 }.Where(id => id != Leader)];

    [Fact]
    public void Leader_Stops_FollowersReportItUntilANewOneIsElected()
    {
        var oldLeader = Leader;
        var other = Followers[0];

        groups.Stop(1, oldLeader);

        Leader.Should().Be(0);
        groups.LeaderSeenBy(1, other).Should().Be(oldLeader, "the follower has not yet noticed that the leader stopped");
        Advance(seconds: 4);
        Leader.Should().NotBe(0).And.NotBe(oldLeader);
        groups.LeaderSeenBy(1, other).Should().Be(Leader);
    }

    [Fact]
    public void TryAdd_NewMember_HasTheDataOnlyAfterCatchingUp()
    {
        groups.TryWrite(1).Should().BeTrue();
        groups.Start(1, 4);
        groups.LeaderSeenBy(1, 4).Should().Be(0, "a joining replica does not start an election");

        groups.TryAdd(1, Leader, 4, "r4:1").Done.Should().BeTrue();

        groups.IndexOf(1, 4).Should().Be(0);
        groups.Health(1)!.Value.Should().Be(new GroupHealth(Leader, Members: 4, Live: 3, Copies: 3));
        Advance(seconds: 15);
        groups.IndexOf(1, 4).Should().Be(1);
        groups.Health(1)!.Value.Live.Should().Be(4);
    }

    [Fact]
    public void TryAdd_WhileAMemberIsDown_BlocksWritesUntilTheNewMemberCatchesUp()
    {
        groups.Stop(1, Followers[0]);
        groups.Start(1, 4);

        groups.TryAdd(1, Leader, 4, "r4:1").Done.Should().BeTrue();

        groups.TryWrite(1).Should().BeFalse("only two of four members can confirm a write");
        Advance(seconds: 15);
        groups.TryWrite(1).Should().BeTrue();
    }

    [Fact]
    public void TryAdd_LongAfterAMemberDied_IsAProblem()
    {
        groups.Stop(1, Followers[0]);
        Advance(seconds: 120);

        var change = groups.TryAdd(1, Leader, 4, "r4:1");

        change.Done.Should().BeTrue();
        change.Problem.Should().Contain("was down");
    }

    [Fact]
    public void TryAdd_RequestedBeforeAMemberDied_IsAllowed()
    {
        groups.RecordEpochSeen(1, epoch: 2);
        groups.Stop(1, Followers[0]);
        Advance(seconds: 120);

        groups.TryAdd(1, Leader, 4, "r4:1", epoch: 2).Should().Be(new GroupChange(true));
    }

    [Fact]
    public void TryAdd_FormerMember_IdIsRefusedButAddressCanBeReused()
    {
        groups.TryTransfer(1, Leader, 1);
        groups.TryRemove(1, 1, 2).Done.Should().BeTrue();

        var former = groups.TryAdd(1, 1, 2, "r9:1");
        var other = groups.TryAdd(1, 1, 9, "r2:1");

        former.Done.Should().BeFalse();
        former.Problem.Should().Contain("former member");
        other.Should().Be(new GroupChange(true), "the former member's address is free again");
    }

    [Fact]
    public void TryAdd_AtACurrentMembersAddress_IsRefusedAndReported()
    {
        var change = groups.TryAdd(1, Leader, 9, "r2:1");

        change.Done.Should().BeFalse();
        change.Problem.Should().Contain("which another member uses");
    }

    [Fact]
    public void TryRemove_LiveReplicaWithoutAReplacement_IsAProblem()
    {
        Advance(seconds: 360);

        var change = groups.TryRemove(1, Leader, Followers[0]);

        change.Problem.Should().Contain("has only 2 complete replicas left instead of 3");
    }

    [Fact]
    public void TryRemove_AfterTheReplacementCaughtUp_IsAllowed()
    {
        Advance(seconds: 360);
        groups.Start(1, 4);
        groups.TryAdd(1, Leader, 4, "r4:1");
        Advance(seconds: 15);

        groups.TryRemove(1, Leader, Followers[0]).Should().Be(new GroupChange(true));
    }

    [Fact]
    public void TryRemove_AfterAnotherMemberWasWiped_IsAProblemOnlyIfRequestedAfterTheWipe()
    {
        Advance(seconds: 360);
        groups.Start(1, 4);
        groups.TryAdd(1, Leader, 4, "r4:1");
        Advance(seconds: 15);
        groups.RecordEpochSeen(1, epoch: 3);
        Advance(seconds: 1);
        var wiped = Followers[0];
        groups.Stop(1, wiped);
        groups.Lose(1, wiped);
        groups.Start(1, wiped);
        Advance(seconds: 1);
        groups.RecordEpochSeen(1, epoch: 4);

        groups.TryRemove(1, Leader, 4, epoch: 3).Should().Be(new GroupChange(true));
        groups.TryRemove(1, Leader, Followers[1], epoch: 4).Problem.Should().Contain("lost its replica");
    }

    [Fact]
    public void TryRemove_DeadReplica_IsAllowed()
    {
        Advance(seconds: 360);
        groups.Stop(1, Followers[0]);
        Advance(seconds: 600);

        groups.TryRemove(1, Leader, Followers[0]).Should().Be(new GroupChange(true));
    }

    [Fact]
    public void Bootstrap_AfterDiskLoss_IsRefusedOnceALeaderWasReported()
    {
        groups.Stop(1, 2);
        groups.Lose(1, 2);
        groups.Bootstrap(1, "docs", 2, groups.View(1)!.Members).Should().Be(StartOutcome.Running, "the worker may only have restarted");
        groups.Stop(1, 2);
        groups.RecordLeadersReported([1]);

        groups.Bootstrap(1, "docs", 2, groups.View(1)!.Members).Should().Be(StartOutcome.AlreadyBootstrapped);
    }

    [Fact]
    public void Lost_AllDisksLost_ListsTheShard()
    {
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            groups.Lost.Should().BeEmpty();
            groups.Stop(1, id);
            groups.Lose(1, id);
        }

        groups.Lost.Should().Equal(1ul);
        groups.RecordShardsDeleted("none", [1]);
        groups.Lost.Should().BeEmpty("the shard was deleted");
    }

    private void Advance(int seconds)
    {
        // A simulated group advances only when it is accessed, so access this group every second, as running workers
        // would.
        for (var i = 0; i < seconds; i++)
        {
            time.RunUntil(time.Elapsed + TimeSpan.FromSeconds(1));
            groups.View(1);
        }
    }
}
