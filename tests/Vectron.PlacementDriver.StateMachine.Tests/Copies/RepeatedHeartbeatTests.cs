using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;
using static Vectron.PlacementDriver.StateMachine.Tests.Copies.IdleShardFixture;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>The leader, worker 2, reports index 0 after a follower has reported the shard's first writes.</summary>
public sealed class RepeatedHeartbeatTests
{
    private const int AtLevel10 = Level11.RepeatedHeartbeats - 1;

    [Theory]
    [InlineData(FeatureLevels.Newest, false)]
    [InlineData(AtLevel10, true)]
    public void Leader_ThatHasRunSinceBeforeTheFirstWrite_CausesGapsOnlyAtLevel10(int featureLevel, bool hasGaps)
    {
        var fixture = StartUnwrittenAndRestarted(featureLevel);

        ReportFirstWritesAroundAZero(fixture);

        fixture.Reasons.Should().Equal(None, hasGaps ? Gap : None, hasGaps ? Gap : None);
    }

    [Fact]
    public void Leader_ThatRestartedAfterTheFirstReportOfAWrite_MayHaveLostItsIndex()
    {
        var fixture = StartUnwrittenAndRestarted();
        fixture.Report(index: 20, 1);
        fixture.Restart(2);

        ReportFirstWritesAroundAZero(fixture);

        fixture.Reasons.Should().Equal(None, Gap, Gap);
    }

    [Fact]
    public void Leader_ThatRestartedJustBeforeTheFirstReportOfAWrite_MayHaveLostItsIndex()
    {
        var fixture = StartUnwrittenAndRestarted();
        fixture.Restart(2);

        ReportFirstWritesAroundAZero(fixture);

        fixture.Reasons.Should().Equal(None, Gap, Gap);
    }

    [Fact]
    public void Leader_WhenTheFirstReportOfAWriteFollowsAPowerCut_MayHaveLostItsIndex()
    {
        var fixture = StartUnwrittenAndRestarted();
        fixture.Restart(1, 2, 3);
        fixture.Cluster.UnixMs += 5_000;
        fixture.ReportNoLeader(1, index: 0);

        ReportFirstWritesAroundAZero(fixture);

        fixture.Reasons.Should().Equal(None, Gap, Gap);
    }

    [Fact]
    public void Leader_ThatReportsZeroAgain_HasLostItsIndexAlthoughAFollowersZeroCameAfterItsRestart()
    {
        var fixture = StartUnwrittenAndRestarted();
        fixture.Restart(2);
        fixture.Report(index: 0, 1);
        fixture.Report(index: 500, 1);

        fixture.Report(index: 0, 2, 2, 3);

        fixture.Reasons[2].Should().Be(Gap);
    }

    [Fact]
    public void Leader_OfARestoredShard_MayHaveLostItsIndex()
    {
        var fixture = StartUnwrittenAndRestarted();
        fixture.Cluster.SetShard(fixture.Shard with { Epoch = EpochBump.Increment + 1 });

        ReportFirstWritesAroundAZero(fixture);

        fixture.Reasons.Should().Equal(None, Doubt, Doubt);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Leader_ThatHasJustReportedAnIndex_IsSuspectedOnlyAtTheSecondZero(int zeroCount, bool isSuspected)
    {
        var fixture = new IdleShardFixture();
        fixture.Report(LastWrite + 10, 1);

        fixture.Report(index: 0, [.. Enumerable.Repeat(2UL, zeroCount)]);
        fixture.Report(LastWrite + 20, 1, 2, 3);

        fixture.Reasons.Contains(Gap).Should().Be(isSuspected);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FirstWrite_NeedsALogEntryAndAStoredTime_OnlyAfterARestart(bool hasRestarted)
    {
        var fixture = hasRestarted ? StartUnwrittenAndRestarted() : new IdleShardFixture(lastWrite: 0);
        var heartbeat = fixture.CreateHeartbeat(1, index: 20);

        var steady = SteadyHeartbeat.Evaluate(fixture.State, heartbeat, bufferedWorker: null, fixture.Cluster.UnixMs);
        fixture.Cluster.Apply(heartbeat);

        (steady is null).Should().Be(hasRestarted);
        fixture.Shard.UnwrittenAtUnixMs.HasValue.Should().Be(hasRestarted);
    }

    private static IdleShardFixture StartUnwrittenAndRestarted(int featureLevel = FeatureLevels.Newest)
    {
        var fixture = new IdleShardFixture(featureLevel: featureLevel, lastWrite: 0);
        fixture.RestartAll(index: 0);
        return fixture;
    }

    private static void ReportFirstWritesAroundAZero(IdleShardFixture fixture)
    {
        fixture.Cluster.UnixMs += 5_000;
        fixture.Report(index: 20, 1);
        fixture.Report(index: 0, 2);
        fixture.Report(index: 40, 1, 2, 3);
    }
}
