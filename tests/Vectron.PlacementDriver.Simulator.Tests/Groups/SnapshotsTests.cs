using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>Tests which vectors a replica holds if it joins or returns after the log was compacted.</summary>
public sealed class SnapshotsTests
{
    private readonly Timeline time = new(DateTimeOffset.UnixEpoch);
    private readonly ShardGroups groups;
    private ulong written;

    public SnapshotsTests()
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

    [Theory]
    [InlineData(true, 150, 150)]
    [InlineData(false, 99, 99)]
    [InlineData(false, 150, 50)]
    public void NewMember_HoldsOnlyVectorsFromTheLogAndSnapshot(bool sendsVectors, int entries, int held)
    {
        SetSnapshotsCarry(sendsVectors);
        Write(entries);

        Join(4);

        groups.VectorsOf(1, 4).Should().Be(held);
        groups.IndexOf(1, 4).Should().Be((ulong)entries, "the new member reports the full index even if it lacks vectors");
        groups.TryRead(1, 4, key: 1).Should().Be(held == entries);
        groups.Lost.Should().BeEmpty("the other members hold all vectors");
    }

    [Theory]
    [InlineData(59, 99)]
    [InlineData(60, 40)]
    public void Member_MissedCompactedEntries_LacksTheirVectors(int missed, int held)
    {
        SetSnapshotsCarry(vectors: false);
        Write(40);
        var absent = new ulong[] { 1, 2, 3 }.First(id => id != Leader);
        groups.Stop(1, absent);
        Write(missed);

        groups.Start(1, absent);
        Advance(seconds: 1);

        groups.VectorsOf(1, absent).Should().Be(held);
    }

    [Fact]
    public void TryRemove_CompleteReplicaReplacedByAnEmptyOne_IsAProblem()
    {
        SetSnapshotsCarry(vectors: false);
        Write(150);
        Advance(seconds: 360);
        Join(4);

        groups.TryRemove(1, Leader, new ulong[] { 1, 2, 3 }.First(id => id != Leader)).Problem
            .Should().EndWith("and has only 2 complete replicas left instead of 3");
    }

    [Fact]
    public void Lost_AllCompleteReplicasReplaced_ListsTheShard()
    {
        SetSnapshotsCarry(vectors: false);
        Write(150);
        foreach (var id in new ulong[] { 4, 5, 6 })
        {
            Join(id);
            groups.Lost.Should().BeEmpty();
            var leaving = id - 3;
            groups.TryTransfer(1, Leader, id);
            groups.TryRemove(1, Leader, leaving).Done.Should().BeTrue();
        }

        groups.Lost.Should().Equal(1ul);
    }

    [Fact]
    public void Hang_Leader_StopsServingWhileFollowersStillServe()
    {
        Write(10);
        var hungLeader = Leader;
        var other = new ulong[] { 1, 2, 3 }.First(id => id != hungLeader);

        groups.Hang(hungLeader, hangs: true);

        groups.TryWrite(1, hungLeader, key: 11).Should().BeFalse();
        groups.TryWrite(1, other, key: 11).Should().BeTrue();
        groups.TryRead(1, other, key: 11).Should().BeTrue();
        groups.IndexOf(1, hungLeader).Should().Be(10);
        Leader.Should().Be(hungLeader, "a hung leader still sends Raft heartbeats");
        groups.Stop(1, hungLeader);
        Advance(seconds: 5);
        groups.Start(1, hungLeader);
        groups.TryRead(1, hungLeader, key: 11).Should().BeTrue();
    }

    private void SetSnapshotsCarry(bool vectors)
    {
        for (var id = 1ul; id <= 6; id++)
        {
            groups.SendsVectors(1, id, vectors);
        }
    }

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            groups.TryWrite(1, ++written).Should().BeTrue();
        }
    }

    private void Join(ulong id)
    {
        groups.Start(1, id);
        groups.TryAdd(1, Leader, id, $"r{id}:1").Done.Should().BeTrue();
        Advance(seconds: 15);
    }

    private void Advance(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            time.RunUntil(time.Elapsed + TimeSpan.FromSeconds(1));
            groups.View(1);
        }
    }
}
