using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;
using static Vectron.PlacementDriver.StateMachine.Tests.Copies.IdleShardFixture;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Worker 3 misses writes, and returns after the others have restarted.</summary>
public sealed class IgnoredSnapshotsTests
{
    public static TheoryData<ulong, bool, bool> Returns { get; } = CreateReturns();

    [Theory]
    [MemberData(nameof(Returns))]
    public void Member_ThatLacksWritesUnderALeaderWithoutIndex_HasAGapUntilACleanScrub(
        ulong missed, bool reportsFirst, bool hasRestarted)
    {
        var fixture = MissWrites(missed);
        var ownIndex = hasRestarted ? 0 : LastWrite;
        if (hasRestarted)
        {
            fixture.Restart(3);
        }

        fixture.Restart(1, 2);
        if (reportsFirst)
        {
            fixture.Report(ownIndex, 3, 3);
            fixture.Reasons.Should().Equal([None, None, None], "the leader has not shown its index yet");
        }

        fixture.Report(index: 0, 2, 1);
        fixture.Report(ownIndex, 3);
        fixture.Run(minutes: 1, LastWrite + missed + 1);

        fixture.Reasons.Should().Equal(None, None, Gap);
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2]);
        fixture.Shard.MembersLackingWrites.Should().BeNull();

        fixture.Scrub();
        fixture.RouteTargets.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void Member_ThatLacksWritesAndLeadsWithoutIndex_HasAGap()
    {
        var fixture = MissWrites(10);
        fixture.Restart(1, 2, 3);
        fixture.LeaderId = 3;

        fixture.Run(minutes: 1, index: 0);

        fixture.Reasons.Should().Equal(None, None, Gap);
    }

    [Fact]
    public void Member_WhoseFirstReportFollowsTheNextWrite_HasAGap()
    {
        var fixture = MissWrites(10);
        fixture.Restart(1, 2);
        fixture.Report(index: 0, 2, 1);
        fixture.ReportNoLeader(3, LastWrite);

        fixture.Report(LastWrite + 11, 2, 1, 3);

        fixture.Reasons.Should().Equal(None, None, Gap);
    }

    [Fact]
    public void Member_ThatReturnsWellAfterTheNextWrite_IsTrusted()
    {
        var fixture = MissWrites(10);
        fixture.Restart(1, 2);
        fixture.Report(index: 0, 2, 1);
        fixture.Report(LastWrite + 11, 2, 1);

        fixture.Restart(3);
        fixture.Report(LastWrite + 11, 3);

        fixture.Reasons.Should().Equal(None, None, None);
        fixture.Shard.MembersLackingWrites.Should().BeNull();
    }

    [Fact]
    public void Member_ThatReplaysTheWritesFromItsOwnLog_IsTrusted()
    {
        var fixture = MissWrites(10);
        fixture.Restart(1, 2, 3);

        fixture.Report(index: 0, 2, 1);
        fixture.Report(LastWrite - 40, 3);
        fixture.Report(index: 0, 2);
        fixture.Report(LastWrite + 10, 3);

        fixture.Reasons.Should().Equal(None, None, None);
    }

    [Fact]
    public void Member_ThatStillLoadsASnapshotWhenItsLeaderRestarts_HasAGap()
    {
        var fixture = MissWrites(200);
        fixture.Restart(3);
        fixture.Report(index: 0, 3, 3);

        fixture.Restart(2);
        fixture.Report(index: 0, 2, 3);

        fixture.Reasons.Should().Equal(None, None, Gap);
    }

    [Fact]
    public void Doctor_WhenTheCopyWithTheGapLeads_AsksForAScrubAndNotForOtherWorkers()
    {
        var fixture = MissWrites(10);
        fixture.RestartAll(index: 0);
        fixture.LeaderId = 3;

        fixture.Report(index: 0, 1, 2, 3);

        fixture.State.GetFindingsText("copies").Should().Contain("scrub --all").And.NotContain("full_snapshots");
    }

    [Fact]
    public void CleanScrub_OfAShardThatStaysIdle_EndsTheGapForGood()
    {
        var fixture = MissWrites(10);
        fixture.Restart(1, 2, 3);
        fixture.Run(minutes: 1, index: 0);
        fixture.Reasons.Should().Equal(None, None, Gap);

        fixture.Scrub();
        fixture.Run(minutes: 10, index: 0);

        fixture.Reasons.Should().Equal(None, None, None);
    }

    [Theory]
    [InlineData(true, FeatureLevels.Newest)]
    [InlineData(false, Level10.IndexedSnapshots - 1)]
    public void Member_UnderALeaderWithItsIndexOrAtAnEarlierLevel_IsTrusted(bool keepsIndex, int featureLevel)
    {
        var fixture = MissWrites(200, featureLevel);

        fixture.RestartAll(keepsIndex ? LastWrite + 200 : 0);
        fixture.Run(minutes: 10, keepsIndex ? LastWrite + 200 : 0);

        fixture.Reasons.Should().Equal(None, None, None);
    }

    [Fact]
    public void Heartbeats_OfAnIdleShardWithoutIndexes_AreSteadyUntilTheNextWrite()
    {
        var fixture = new IdleShardFixture();
        fixture.RestartAll(index: 0);

        fixture.Reasons.Should().Equal(None, None, None);
        fixture.Shard.Replicas.Should().OnlyContain(id => IsSteady(fixture, id, 0));
        IsSteady(fixture, 2, LastWrite + 1).Should().BeFalse();

        fixture.Report(LastWrite + 1, 1, 2, 3);
        IsSteady(fixture, 2, LastWrite + 2).Should().BeTrue();
    }

    [Fact]
    public void Heartbeat_ThatFirstShowsAWriteWhichAnAbsentMemberLacks_IsNotSteady()
    {
        var fixture = new IdleShardFixture();
        fixture.ReportNoLeader(3, LastWrite);

        IsSteady(fixture, 2, LastWrite + 1).Should().BeFalse();
        fixture.Report(LastWrite + 1, 2);
        IsSteady(fixture, 2, LastWrite + 2).Should().BeTrue();
    }

    private static bool IsSteady(IdleShardFixture fixture, ulong workerId, ulong index) =>
        SteadyHeartbeat.Evaluate(
            fixture.State, fixture.CreateHeartbeat(workerId, index), bufferedWorker: null, fixture.Cluster.UnixMs)
            is not null;

    private static IdleShardFixture MissWrites(ulong count, int featureLevel = FeatureLevels.Newest)
    {
        var fixture = new IdleShardFixture(featureLevel: featureLevel);
        fixture.ReportNoLeader(3, LastWrite);
        fixture.Report(LastWrite + count, 1, 2);
        return fixture;
    }

    private static TheoryData<ulong, bool, bool> CreateReturns()
    {
        var returns = new TheoryData<ulong, bool, bool>();
        foreach (var missed in (ulong[])[1, 200])
        {
            foreach (var reportsFirst in (bool[])[false, true])
            {
                returns.Add(missed, reportsFirst, false);
                returns.Add(missed, reportsFirst, true);
            }
        }

        return returns;
    }
}
