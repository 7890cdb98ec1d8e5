using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Tests.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using static Vectron.PlacementDriver.StateMachine.Tests.Copies.IdleShardFixture;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A move adds a member, and trusts its snapshot, only under a leader that reports an applied index.</summary>
public sealed class LeaderIndexRuleTests
{
    private const string NeedForWrite = "hard 1 needs one write";

    [Fact]
    public void Drain_UnderALeaderWithoutIndex_WaitsWithoutAMoveAndGoesOnAfterOneWrite()
    {
        var fixture = new IdleShardFixture();
        fixture.RestartAll(index: 0);
        fixture.Drain();

        fixture.Run(minutes: 20, index: 0);

        fixture.Shard.Move.Should().BeNull();
        fixture.Shard.Replicas.Should().Equal(1, 2, 3);
        fixture.State.GetFindingsText("shards-need-write").Should().Contain(NeedForWrite).And.Contain("'docs'");
        fixture.State.GetFinding("worker-draining")!.Outlook.Should().Contain(NeedForWrite);
        MoveProgress.Of(fixture.State).Describe(fixture.State).Should().ContainMatch($"*{NeedForWrite}*");
        ShardExplainer.Explain(fixture.State, fixture.Shard).Sentences.Should().ContainMatch($"*{NeedForWrite}*");

        fixture.Run(minutes: 10, LastWrite + 1);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
        fixture.Reasons.Should().OnlyContain(reason => reason == CopyReason.None);
    }

    [Theory]
    [InlineData(LastWrite, false, FeatureLevels.Newest)]
    [InlineData(0, true, FeatureLevels.Newest)]
    [InlineData(0, false, Level10.IndexedSnapshots - 1)]
    public void Drain_WithKeptIndexesOrTrustOrAnEarlierLevel_NeedsNoWrite(ulong index, bool trusts, int featureLevel)
    {
        var fixture = new IdleShardFixture(trusts, featureLevel);
        fixture.RestartAll(index);
        fixture.Drain();

        fixture.Run(minutes: 10, index);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
        fixture.RouteTargets.Should().BeEquivalentTo([2, 3, 4]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Drain_OfAShardWithoutAnyIndex_WaitsOnlyIfItWasRestored(bool wasRestored)
    {
        var fixture = new IdleShardFixture();
        foreach (var id in fixture.Shard.Replicas)
        {
            var workers = fixture.State.Workers.SetItem(id, fixture.Cluster.Worker(id) with { Indexes = [] });
            fixture.Cluster.Machine.Restore(fixture.State with { Workers = workers });
        }

        fixture.Cluster.SetShard(fixture.Shard with { Epoch = wasRestored ? EpochBump.Increment + 1 : 1 });
        fixture.RestartAll(index: 0);
        fixture.Drain();

        fixture.Run(minutes: 10, index: 0);

        fixture.Shard.Replicas.Contains(1UL).Should().Be(wasRestored);
    }

    [Fact]
    public void Upgrade_DelaysMovesUntilTheLeaderHasReported()
    {
        var fixture = new IdleShardFixture(featureLevel: Level10.IndexedSnapshots - 1);
        fixture.Cluster.Apply(new RaiseFeatureLevel(Level10.IndexedSnapshots)).IsAccepted.Should().BeTrue();

        fixture.Drain();

        fixture.Shard.Move.Should().BeNull();
        LeaderIndexRule.FindObstacle(fixture.State, fixture.Shard)!.Code.Should().Be(MessageCode.LeaderIndexUnknown);
        fixture.State.GetFinding("shards-need-write").Should().BeNull();

        fixture.Report(LastWrite, 2);
        fixture.Schedule();

        fixture.Shard.Move.Should().NotBeNull();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Drain_WarnsOfAMissingIndex_ButNotOfAnUnknownOne(bool isKnown)
    {
        var fixture = new IdleShardFixture(featureLevel: Level10.IndexedSnapshots - 1);
        fixture.Cluster.Apply(new RaiseFeatureLevel(Level10.IndexedSnapshots));
        if (isKnown)
        {
            fixture.RestartAll(index: 0);
        }

        var (before, drain) = (fixture.State, new DrainWorker(1));
        fixture.Cluster.Apply(drain);

        ChangeWarnings.Of(drain, before, fixture.State)
            .Any(warning => warning.StartsWith("Moves cannot fix", StringComparison.Ordinal)).Should().Be(isKnown);
    }

    [Fact]
    public void ManualMove_UnderALeaderWithoutIndex_IsRefused()
    {
        var fixture = new IdleShardFixture();
        fixture.RestartAll(index: 0);

        fixture.Cluster.Apply(new MoveReplica(1, 1, 4)).Message.Code.Should().Be(MessageCode.LeaderReportsNoIndex);
    }

    [Fact]
    public void FillUp_UnderALeaderWithoutIndex_Waits()
    {
        var fixture = new IdleShardFixture();
        fixture.RestartAll(index: 0);
        fixture.Cluster.Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: false));

        fixture.Run(minutes: 2, index: 0);
        fixture.Shard.Hosts.Should().Equal(1, 2, 3);
        fixture.State.GetFinding("shards-need-write").Should().NotBeNull();

        fixture.Run(minutes: 10, LastWrite + 1);
        fixture.Shard.Replicas.Should().HaveCount(5);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Repair_UnderALeaderWithoutIndex_RemovesNothingFirst(bool hasBegun)
    {
        var fixture = new IdleShardFixture();
        fixture.Cluster.Apply(new DeclareDiskLost(3) { Force = true }).IsAccepted.Should().BeTrue();
        if (hasBegun)
        {
            fixture.Schedule();
            fixture.Shard.Move!.RemovesFirst.Should().BeTrue();
        }

        fixture.Restart(1, 2);
        fixture.Run(minutes: 10, index: 0, deadId: 3);

        fixture.Shard.Move.Should().BeNull();
        fixture.Shard.Replicas.Should().Equal(1, 2, 3);

        fixture.Run(minutes: 10, LastWrite + 1, deadId: 3);
        fixture.Shard.Replicas.Should().Equal(1, 2, 4);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WaitForAWrite_IsAProblemOfTheDeadWorker_OnlyInARepair(bool isRepair)
    {
        var fixture = new IdleShardFixture();
        fixture.RestartAll(index: 0);
        fixture.Drain();
        if (isRepair)
        {
            fixture.Cluster.MarkDown(3);
            fixture.Report(index: 0, 1, 2);
        }

        var finding = fixture.State.GetFinding("shards-need-write")!;

        finding.DegradesCluster.Should().Be(isRepair);
        finding.Essential.Contains("Do it now", StringComparison.Ordinal).Should().Be(isRepair);
        finding.RelatedWorkerIds.Should().Equal(isRepair ? [3] : []);
    }

    [Theory]
    [InlineData(FeatureLevels.Newest, 5_000, MovePhase.Starting)]
    [InlineData(FeatureLevels.Newest, 10_000, MovePhase.Starting)]
    [InlineData(Level14.AbsentSources - 1, 10_000, MovePhase.Adding)]
    [InlineData(Level11.OpeningSources - 1, 5_000, MovePhase.Adding)]
    public void StartingMove_WhoseSourceNamesNoLeader_AddsNoVoter(int level, int outsideMs, MovePhase phase)
    {
        var fixture = new IdleShardFixture(featureLevel: level);
        fixture.Drain();
        fixture.ReportNoLeader(1, LastWrite);
        fixture.Cluster.UnixMs += outsideMs;
        fixture.ReportNoLeader(1, LastWrite);

        fixture.Report(index: 0, 4);
        fixture.Report(LastWrite, 3, 2);

        fixture.Shard.Move!.Phase.Should().Be(phase);
    }

    [Fact]
    public void StartingMove_WhoseLeaderLosesItsIndex_AddsNothingAndEndsWithoutBarringItsTarget()
    {
        var fixture = new IdleShardFixture();
        fixture.Drain();
        fixture.Report(index: 0, 4);

        fixture.RestartAll(index: 0);
        fixture.Report(index: 0, 2);
        fixture.Shard.Move!.Phase.Should().Be(MovePhase.Starting);

        fixture.Schedule();
        fixture.Shard.Move.Should().BeNull();

        fixture.Report(LastWrite + 1, 1, 2, 3);
        fixture.Cluster.Apply(new MoveReplica(1, 1, 4)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Source_AfterTheLeaderReportedNoIndex_StaysUntilACleanScrub()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Restart(2);

        fixture.Run(minutes: 10, index: 0);
        fixture.Run(minutes: 240, LastWrite + 1);

        fixture.Shard.Replicas.Should().Equal(1, 2, 3, 4);
        fixture.RouteTargets.Should().NotContain(4);
        fixture.State.GetFindingsText("moves-need-scrub").Should().Contain("run 'vectron-pd scrub docs'");
        MoveObstacle.Find(fixture.State, fixture.Shard)!.ToString().Should().Contain("'vectron-pd scrub docs'");

        fixture.Scrub();
        fixture.Run(minutes: 2, LastWrite + 1);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Target_ThatAScrubFindsEmpty_IsRolledBack()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Restart(2);
        fixture.Run(minutes: 10, index: 0);

        fixture.Scrub(new CopyFinding(4, CopyVerdict.Lacking, HeldPercent: 0));
        fixture.Run(minutes: 20, index: 0);

        fixture.Shard.Replicas.Should().Equal(1, 2, 3);
    }

    [Theory]
    [InlineData(2, 2, false)]
    [InlineData(3, 3, false)]
    [InlineData(3, 2, true)]
    [InlineData(2, 3, true)]
    public void Move_LosesItsProof_OnlyIfAWorkerThatRestartedLeads(ulong restartedId, ulong leaderId, bool isProven)
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Restart(restartedId);
        fixture.LeaderId = leaderId;

        // No heartbeat shows an index of 0, and the target reports before the leader.
        fixture.Report(LastWrite + 1, 4, 4);
        fixture.Run(minutes: 10, LastWrite + 1);

        fixture.Shard.Replicas.Contains(1UL).Should().Be(!isProven);
    }

    [Fact]
    public void Move_WhoseNewLeaderLostItsIndexEarlier_LosesItsProofAtTheTargetsReport()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Report(index: 0, 3);
        fixture.LeaderId = 3;

        fixture.Report(LastWrite + 1, 4, 4);

        fixture.Shard.Move!.SentVectors.Should().BeFalse();
        fixture.Reasons[3].Should().Be(CopyReason.Late);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Move_WithAFollowerWithoutIndex_LosesItsProofIfAWriteComesBeforeTheTargetsIndex(ulong firstReporterId)
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Report(index: 0, 3);

        fixture.Report(LastWrite + 1, firstReporterId);

        fixture.Shard.Move!.SentVectors.Should().BeFalse("worker 3 may have led between two heartbeats");
    }

    [Fact]
    public void Move_WithAFollowerWithoutIndex_KeepsItsProofIfTheTargetsIndexComesFirst()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Report(index: 0, 3);
        fixture.Report(LastWrite, 4);

        fixture.Run(minutes: 10, LastWrite + 1);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
    }

    [Fact]
    public void Move_WithAFollowerThatOpensItsReplica_KeepsItsProofUnderWrites()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Restart(3);
        fixture.ReportNoLeader(3, index: 0);

        fixture.Run(minutes: 10, LastWrite + 1);

        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(LastWrite, true)]
    public void Move_WhoseFollowerRestarts_KeepsItsProofOnlyIfThatHadAnIndex(ulong index, bool keepsProof)
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();
        fixture.Report(index, 3);

        fixture.Restart(3);

        fixture.Shard.Move!.SentVectors.Should().Be(keepsProof);
    }

    [Fact]
    public void Target_ThatLoadsItsSnapshotForLong_IsProvenByItsIndexAndNotByATimer()
    {
        var fixture = new IdleShardFixture();
        fixture.DrainUntilCatchingUp();

        fixture.Run(minutes: 30, LastWrite, targetIndex: 0);
        fixture.Shard.Move!.Phase.Should().Be(MovePhase.CatchingUp);

        fixture.Run(minutes: 60, LastWrite, targetIndex: 0);
        fixture.Shard.Move!.Phase.Should().Be(MovePhase.RemovalDue);
        fixture.Reasons[3].Should().Be(CopyReason.Late);

        fixture.Run(minutes: 2, LastWrite);
        fixture.Shard.Replicas.Should().Equal(2, 3, 4);
    }
}
