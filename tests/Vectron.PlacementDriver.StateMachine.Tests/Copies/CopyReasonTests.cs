using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using static Vectron.PlacementDriver.StateMachine.Copies.CopyReason;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>How a copy gets its reason, what the reason does to routes, and what clears it. All replicas start at index 150.</summary>
public sealed class CopyReasonTests
{
    private SingleShardFixture fixture = new();

    private TestCluster Cluster => fixture.Cluster;

    [Theory]
    [InlineData(200, None)]
    [InlineData(201, Gap)]
    public void Restart_AfterTheOthersReportedOver50MoreEntries_LeavesAGap(ulong index, CopyReason reason)
    {
        fixture.LetWorker3MissWrites(index);

        fixture.Reasons.Should().Equal(None, None, reason);
        fixture.RouteTargets.Contains(3UL).Should().Be(reason == None);
    }

    [Fact]
    public void Restart_BeforeWritesResume_LeavesNoReason()
    {
        Cluster.Register(3);
        Cluster.SendHeartbeat(3);
        fixture.ReportAppliedIndex(index: 0, 3);
        fixture.RouteTargets.Should().Equal(1, 2, 3);

        fixture.ReportAppliedIndex(index: 300, 1, 2, 3);

        fixture.Reasons.Should().Equal(None, None, None);
    }

    [Fact]
    public void Restart_Twice_ComparesWithTheLastReportedIndex()
    {
        Cluster.Register(3);
        fixture.ReportAppliedIndex(index: 0, 3);

        fixture.LetWorker3MissWrites();

        fixture.Reasons.Should().Equal(None, None, Gap);
    }

    [Theory]
    [InlineData("old report")]
    [InlineData("restart")]
    [InlineData("suspect")]
    [InlineData("silent")]
    [InlineData("no leader")]
    [InlineData("hung")]
    public void AnyOtherLag_IsADoubtThatRanksLastAndIsNamedUntilACleanScrub(string cause)
    {
        _ = cause switch
        {
            "restart" => Cluster.Register(3),
            "suspect" => Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(3, Cluster.Worker(3).LastHeartbeatUnixMs)])),
            "no leader" => Cluster.Apply(MoveScenario.CreateHeartbeat(3, epoch: 1, index: 150)),
            "hung" => Cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [1])])),
            _ => CommandOutcome.Accepted(),
        };
        if (cause == "silent")
        {
            Cluster.MarkUnhealthy(3);
        }

        fixture.ReportAppliedIndex(index: 300, 1, 2);
        fixture.ReportAppliedIndex(cause == "old report" ? 150UL : 300, 3);
        Cluster.Apply(new MarkHungReplicas([new HungReplicas(3, [])]));

        fixture.Reasons.Should().Equal(None, None, Doubt);
        fixture.RouteTargets.Should().Equal(1, 2);
        fixture.State.GetFinding("copies-unproven")!.Problem.Should().Contain("an unverified copy on worker 3");
        WorkerCopies.IsCredibleIgnoringTrustSetting(fixture.State, fixture.Shard, Cluster.Worker(3))
            .Should().BeTrue("a copy without evidence votes");
        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BePositive();

        fixture.Scrub();

        fixture.Shard.CopyRecords.Should().BeNull();
        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BeNull();
    }

    [Fact]
    public void Doubt_SurvivesScrubsThatBeganEarlierOrAreOldOrFoundADifference()
    {
        var revision = fixture.State.Revision;
        fixture.ReportAppliedIndex(index: 300, 1, 2);
        fixture.ReportAppliedIndex(index: 150, 3);

        fixture.Scrub(revision: revision);
        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3], [])]));
        fixture.Scrub(differences: [new(WorkerId: 1, HolderId: 3)]);
        Cluster.Apply(fixture.CreateConfirmation(3) with { Revision = revision }).Message.Code.Should().Be(MessageCode.ConfirmedCopyOutdated);

        fixture.Reasons.Should().Equal(None, None, Doubt);
    }

    [Fact]
    public void Doubt_BesideACopyThatLacksVectors_IsCleared()
    {
        Cluster.SetReasons(1, Doubt, 1, 2, 3);

        fixture.Scrub([new(3, CopyVerdict.Lacking, 50)], [new(3, 1), new(3, 2)]);

        fixture.Reasons.Should().Equal(None, None, Lacking);
    }

    [Fact]
    public void Doubt_OfARestartedReplicaThatReportsNoIndex_DoesNotReturn()
    {
        Cluster.Register(3);
        fixture.ReportAppliedIndex(index: 300, 1, 2);
        fixture.ReportAppliedIndex(index: 0, 3);
        fixture.Reasons.Should().Equal(None, None, Doubt);

        fixture.Scrub();
        fixture.ReportAppliedIndex(index: 0, 3);
        Cluster.Register(3);

        fixture.Reasons.Should().Equal(None, None, None);
    }

    [Theory]
    [InlineData(false, Gap)]
    [InlineData(true, None)]
    public void CleanScrub_ClearsEvidenceOnlyOnceAllMembersHaveFullSnapshots(bool isLastMemberUpgraded, CopyReason reason)
    {
        fixture.LetWorker3MissWrites();
        foreach (var number in isLastMemberUpgraded ? [1, 2, 3] : (int[])[2, 3])
        {
            Cluster.Register(number, "", WorkerCapability.FullSnapshots);
            fixture.ReportAppliedIndex(index: 300, (ulong)number);
        }

        fixture.Reasons.Should().Equal(None, None, Gap);
        fixture.Scrub();

        fixture.Reasons.Should().Equal(None, None, reason);
    }

    [Theory]
    [InlineData(None, None)]
    [InlineData(Doubt, Doubt)]
    [InlineData(Gap, Gap)]
    public void Restart_WithFullSnapshots_InheritsTheReasonOfTheLeader(CopyReason ofLeader, CopyReason expected)
    {
        fixture = new(hasFullSnapshots: true);
        Cluster.SetReasons(1, ofLeader, ofLeader == None ? [] : [2]);
        fixture.ReportAppliedIndex(index: 300, 1, 2);

        Cluster.Register(3, "", WorkerCapability.FullSnapshots);

        fixture.Reasons[2].Should().Be(expected);
    }

    [Fact]
    public void Member_ThatReturnsJustBeforeItsLeaderGainsFullSnapshots_IsInDoubt()
    {
        Cluster.Register(1, "", WorkerCapability.FullSnapshots);
        Cluster.Register(3, "", WorkerCapability.FullSnapshots);
        fixture.ReportAppliedIndex(index: 300, 2);

        Cluster.Register(2, "", WorkerCapability.FullSnapshots);
        fixture.ReportAppliedIndex(index: 300, 1, 2, 3);

        fixture.Reasons.Should().Equal(Doubt, None, Doubt);
    }

    [Theory]
    [InlineData(13, Late, Late)]
    [InlineData(12, Late, None)]
    [InlineData(12, Doubt, Doubt)]
    [InlineData(12, Gap, Gap)]
    [InlineData(12, Stale, Stale)]
    public void EqualVectorCounts_ProveOnlyALateCopy_AndOnlyBelowLevel13(int level, CopyReason before, CopyReason after)
    {
        fixture = new(featureLevel: level);
        Cluster.SetReasons(1, before, 3);

        foreach (var id in (ulong[])[1, 3])
        {
            Cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 1, index: 150, leader: 2) with { ShardLoads = [new ShardLoad(1, 140, 0)] });
        }

        fixture.Reasons[2].Should().Be(after);
    }

    // Worker 1 gets its list when the others have reached the first index. They report the second one a little later.
    [Theory]
    [InlineData(4_000, 0, 2_000, None)]
    [InlineData(4_000, 0, 200, Doubt)]
    [InlineData(9_000, 0, 2_000, Doubt)]
    [InlineData(9_000, 99, 2_000, Doubt)]
    [InlineData(9_000, 100, 2_000, Late)]
    public void InitialMember_IsLateIfItDoesNotRunYetAtEntry100(long listAfterMs, ulong index, long reportAfterMs, CopyReason reason)
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.UnixMs += listAfterMs;
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1, index);
        cluster.SendHeartbeat(1);
        cluster.UnixMs += reportAfterMs;
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1, index: 400);

        cluster.UnixMs += 5_000 - reportAfterMs;
        MoveScenario.SendHeartbeat(cluster, 1, epoch: 1, index: 500);

        cluster.Current.GetReplica(cluster.Shard(1), 1).Reason.Should().Be(reason);
    }

    [Theory]
    [InlineData(89, new ulong[] { 1 })]
    [InlineData(90, new ulong[] { 2 })]
    public void Route_WhenNoCopyWithoutEvidenceTakesPart_UsesMarkedOnesThatHeldMostOfTheirSample(int heldPercent, ulong[] route)
    {
        fixture.Scrub([new(2, CopyVerdict.Lacking, heldPercent), new(3, CopyVerdict.Stale, 10)]);
        fixture.Reasons.Should().Equal(None, Lacking, Stale);
        fixture.RouteTargets.Should().Equal(1);

        Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(1, Cluster.Worker(1).LastHeartbeatUnixMs)]));

        fixture.RouteTargets.Should().Equal(route);
    }

    [Theory]
    [InlineData(Doubt)]
    [InlineData(Late)]
    [InlineData(Gap)]
    [InlineData(Stale)]
    [InlineData(Lacking)]
    public void Confirm_ClearsEveryReason(CopyReason reason)
    {
        Cluster.SetReasons(1, reason, 3);
        fixture.RouteTargets.Should().Equal(1, 2);

        Cluster.Apply(fixture.CreateConfirmation(3)).IsAccepted.Should().BeTrue();

        fixture.Shard.CopyRecords.Should().BeNull();
    }

    [Fact]
    public void Heartbeat_ThatFirstLeavesAnAbsentMemberFarBehind_IsWrittenToTheLog()
    {
        IsSteady(300).Should().BeTrue();
        Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(3, Cluster.Worker(3).LastHeartbeatUnixMs)]));

        (IsSteady(200), IsSteady(201)).Should().Be((true, false));

        fixture.ReportAppliedIndex(index: 201, 1);
        IsSteady(300).Should().BeTrue("the state already shows the gap");

        bool IsSteady(ulong index) =>
            SteadyHeartbeat.Evaluate(fixture.State, MoveScenario.CreateHeartbeat(1, epoch: 1, index, leader: 2), bufferedWorker: null, Cluster.UnixMs) is not null;
    }
}
