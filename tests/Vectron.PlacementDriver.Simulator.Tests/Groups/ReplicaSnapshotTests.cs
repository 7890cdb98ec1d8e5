using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>
/// Tests which vectors a replica holds if it joins or returns after the log was compacted. A group takes a snapshot
/// every 100 entries. Compaction then removes the entries that the snapshot covers, except for the last 50.
/// </summary>
public sealed class ReplicaSnapshotTests
{
    // The three initial members and the first election.
    private const ulong EntriesBeforeFirstWrite = 4;

    private readonly Timeline timeline = new(DateTimeOffset.UnixEpoch);
    private readonly ShardGroups groups;
    private ulong writeCount;

    public ReplicaSnapshotTests()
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

    [Theory]
    [InlineData(true, 150, 150)]
    [InlineData(false, 95, 95)]
    [InlineData(false, 150, 53)]
    public void NewMember_HoldsOnlyVectorsFromTheLogAndSnapshot(bool sendsVectors, int entryCount, int expectedVectorCount)
    {
        SetSnapshotContent(sendsVectors);
        WriteVectors(entryCount);

        AddMember(4);

        groups.CountVectors(1, 4).Should().Be(expectedVectorCount);
        groups.GetAppliedIndex(1, 4).Should().Be(EntriesBeforeFirstWrite + (ulong)entryCount, "the new member reports the latest log index even if it lacks vectors");
        groups.ReadVectorExists(1, 4, key: 1).Should().Be(expectedVectorCount == entryCount);
        groups.ShardsWithDataLoss.Should().BeEmpty("the other members hold all vectors");
    }

    [Fact]
    public void NewMember_AfterABatchLoadAndManyElections_IsEmptyButReportsTheLowIndex()
    {
        SetSnapshotContent(includesVectors: false);
        groups.BatchSize = 20;
        for (ulong key = 1; key <= 1_400; key++)
        {
            groups.TryWriteThrough(1, Leader, new VectorWrite(key)).Should().BeTrue();
        }

        for (var election = 0; election < 52; election++)
        {
            groups.ElectAnotherLeader(1, Leader);
        }

        AddMember(4);

        (groups.CountVectors(1, 4), groups.GetAppliedIndex(1, 4), groups.GetView(1)!.ConfigChangeId).Should().Be((0, 74UL, 127UL));
    }

    [Theory]
    [InlineData(56, 96)]
    [InlineData(57, 40)]
    public void RestartedMember_MissedEntriesWereCompacted_LacksThoseVectors(int missedEntryCount, int expectedVectorCount)
    {
        SetSnapshotContent(includesVectors: false);
        WriteVectors(40);
        var stoppedMember = new ulong[] { 1, 2, 3 }.First(id => id != Leader);
        groups.Stop(1, stoppedMember);
        WriteVectors(missedEntryCount);

        groups.Start(1, stoppedMember);
        Advance(seconds: 1);

        groups.CountVectors(1, stoppedMember).Should().Be(expectedVectorCount);
    }

    [Fact]
    public void TryRemoveMember_CompleteReplicaReplacedByAnEmptyOne_IsReportedAsUnsafe()
    {
        SetSnapshotContent(includesVectors: false);
        WriteVectors(150);
        Advance(seconds: 360);
        AddMember(4);

        groups.TryRemoveMember(1, Leader, new ulong[] { 1, 2, 3 }.First(id => id != Leader)).Problem
            .Should().EndWith("and has only 2 complete replicas left instead of 3");
    }

    [Fact]
    public void ShardsWithDataLoss_AllCompleteReplicasReplaced_ContainsTheShard()
    {
        SetSnapshotContent(includesVectors: false);
        WriteVectors(150);
        foreach (var id in new ulong[] { 4, 5, 6 })
        {
            AddMember(id);
            groups.ShardsWithDataLoss.Should().BeEmpty();
            var leavingMember = id - 3;
            groups.TryTransferLeadership(1, Leader, id);
            groups.TryRemoveMember(1, Leader, leavingMember).IsCommitted.Should().BeTrue();
        }

        groups.ShardsWithDataLoss.Should().Equal(1ul);
    }

    [Fact]
    public void HungLeader_StopsServingWhileFollowersStillServe()
    {
        WriteVectors(10);
        var hungLeader = Leader;
        var follower = new ulong[] { 1, 2, 3 }.First(id => id != hungLeader);

        groups.SetHanging(hungLeader, isHanging: true);

        groups.TryWriteThrough(1, hungLeader, new VectorWrite(11)).Should().BeFalse();
        groups.TryWriteThrough(1, follower, new VectorWrite(11)).Should().BeTrue();
        groups.ReadVectorExists(1, follower, key: 11).Should().BeTrue();
        groups.GetAppliedIndex(1, hungLeader).Should().Be(EntriesBeforeFirstWrite + 10);
        Leader.Should().Be(hungLeader, "a hung leader still sends Raft heartbeats");
        groups.Stop(1, hungLeader);
        Advance(seconds: 5);
        groups.Start(1, hungLeader);
        groups.ReadVectorExists(1, hungLeader, key: 11).Should().BeTrue();
    }

    private void SetSnapshotContent(bool includesVectors)
    {
        for (var id = 1ul; id <= 6; id++)
        {
            groups.SetSendsVectors(1, id, includesVectors);
        }
    }

    private void WriteVectors(int count)
    {
        for (var i = 0; i < count; i++)
        {
            groups.TryWrite(1, ++writeCount).Should().BeTrue();
        }
    }

    private void AddMember(ulong id)
    {
        groups.Start(1, id);
        groups.TryAddMember(1, Leader, id, $"r{id}:1").IsCommitted.Should().BeTrue();
        Advance(seconds: 15);
    }

    private void Advance(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            timeline.RunUntil(timeline.Elapsed + TimeSpan.FromSeconds(1));
            groups.GetView(1);
        }
    }
}
