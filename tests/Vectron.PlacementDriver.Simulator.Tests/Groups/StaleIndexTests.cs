using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Tests.Groups;

/// <summary>Tests the snapshots of replicas that forget their applied index when they restart.</summary>
public sealed class StaleIndexTests
{
    // The three initial members and the first election come first, so the last of these writes is entry 101.
    private const int WritesUpToSnapshot = 97;

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly ulong[] InitialIds = [1, 2, 3];

    private readonly ShardGroup group;

    public StaleIndexTests()
    {
        var members = InitialIds.ToImmutableSortedDictionary(id => id, id => $"r{id}:1");
        group = new ShardGroup(1, "docs", members, seed: 1, GroupTimings.Instant);
        foreach (var id in InitialIds)
        {
            group.Bootstrap(id, Now);
            group.OpenWithoutIndex(id);
        }
    }

    [Theory]
    [InlineData(WritesUpToSnapshot - 7, 94, WritesUpToSnapshot - 7)]
    [InlineData(WritesUpToSnapshot, 0, 0)]
    [InlineData(WritesUpToSnapshot + 1, 102, WritesUpToSnapshot + 1)]
    public void NewMember_AfterARestart_IsFilledOnlyIfAWriteFollowsTheSnapshot(int writes, ulong index, int vectors)
    {
        Write(writes);
        Restart(InitialIds);

        AddMember(4);

        (GetReportedIndex(group.Leader), GetReportedIndex(4)).Should().Be((index, index));
        group.CountVectors(4).Should().Be(vectors);
    }

    [Fact]
    public void NewMember_AfterARestartAndOneWrite_IsFilled()
    {
        Write(WritesUpToSnapshot);
        Restart(InitialIds);
        Write(1);

        AddMember(4);

        group.CountVectors(4).Should().Be(WritesUpToSnapshot + 1);
    }

    [Fact]
    public void NewMember_LeaderKeepsItsIndex_IsFilled()
    {
        Write(WritesUpToSnapshot);
        Array.ForEach(InitialIds, id => group.Stop(id, Now));
        Array.ForEach(InitialIds, id => group.Start(id, Now));

        AddMember(4);

        group.CountVectors(4).Should().Be(WritesUpToSnapshot);
    }

    [Fact]
    public void Restart_OfAMemberThatGotTheShardByASnapshot_ReportsZero()
    {
        Write(150);
        AddMember(4);
        GetReportedIndex(4).Should().Be(154);

        Restart(4);

        (GetReportedIndex(4), group.CountVectors(4)).Should().Be((0ul, 150));
    }

    [Fact]
    public void ReturningMember_LeaderReportsZero_NeverGetsTheWritesThatItMissed()
    {
        var awayId = InitialIds.First(id => id != group.Leader);
        Write(WritesUpToSnapshot - 1);
        group.Stop(awayId, Now);
        Write(1);
        Restart([.. InitialIds.Where(id => id != awayId)]);

        Restart(awayId);
        var indexBeforeWrite = GetReportedIndex(awayId);
        Write(1);

        indexBeforeWrite.Should().Be(100);
        GetReportedIndex(awayId).Should().Be(group.LastWriteIndex);
        group.CountVectors(awayId).Should().Be(group.WriteCount - 1);
    }

    private ulong GetReportedIndex(ulong id) => group.GetStaleIndex(id) ?? group.GetAppliedIndex(id);

    private void Write(int count)
    {
        for (var i = 0; i < count; i++)
        {
            group.TryWrite(new VectorWrite((ulong)group.WriteCount)).Should().BeTrue();
        }
    }

    private void Restart(params ulong[] ids)
    {
        // The leader stops last, so that no election takes an entry of the log.
        foreach (var id in ids.OrderBy(id => id == group.Leader))
        {
            group.Stop(id, Now);
        }

        foreach (var id in ids)
        {
            group.OpenWithoutIndex(id);
            group.Start(id, Now);
        }
    }

    private void AddMember(ulong id)
    {
        group.OpenWithoutIndex(id);
        group.Start(id, Now);
        group.TryAddMember(id, $"r{id}:1", epoch: 0, Now).IsCommitted.Should().BeTrue();
    }
}
