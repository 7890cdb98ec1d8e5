using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>A lower replication factor waits for a scrub of all copies that began after the request.</summary>
public sealed class LowerFactorTests
{
    private SingleShardFixture fixture = new();
    private ulong index = 150;

    private TestCluster Cluster => fixture.Cluster;

    private MessageCode? WaitsFor => ScrubNeeds.ExplainWaitingRemoval(fixture.State, fixture.Shard)?.Code;

    [Fact]
    public void SoundCollection_ReachesItsFactorAfterOneScrub()
    {
        SetFactor(1);
        RunMoves().Should().HaveCount(3);
        fixture.State.GetFindingsText("shards-over-replicated").Should().Contain("waits for a scrub")
            .And.Contain("run 'vectron-pd scrub docs'");
        fixture.State.GetFinding("shards-over-replicated")!.Outlook.Should().Contain("--accept-loss");
        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BePositive();

        fixture.Scrub();

        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BeNull();
        RunMoves().Should().ContainSingle();
        fixture.Shard.Surplus.Should().BeNull();
        fixture.State.GetFinding("shards-over-replicated").Should().BeNull();
    }

    [Fact]
    public void Scrub_ThatBeganBeforeTheRequestOrIsOldOrSkippedACopy_DoesNotCount()
    {
        fixture.Scrub();
        var revision = fixture.State.Revision;
        SetFactor(1);

        fixture.Scrub(revision: revision);
        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3], [])]));
        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2], [], new ScrubResult(fixture.State.Revision, 0, [], []))]));

        WaitsFor.Should().Be(MessageCode.RemovalAwaitsScrub);
        RunMoves().Should().HaveCount(3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void RestartOrLag_VoidsTheScrubEvenAfterTheMoveHasBegun(bool restarts)
    {
        SetFactor(1);
        fixture.Scrub();
        Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State))).IsAccepted.Should().BeTrue();

        if (restarts)
        {
            Cluster.Register(1);
        }
        else
        {
            fixture.ReportAppliedIndex(index: 99, 1);
        }

        RunMoves().Should().HaveCount(3);
        WaitsFor.Should().Be(MessageCode.RemovalAwaitsScrub);
        fixture.Scrub();
        RunMoves().Should().ContainSingle();
    }

    [Theory]
    [InlineData(50, 1)]
    [InlineData(51, 3)]
    public void OldScrub_CountsOnlyWhileTheLogHoldsAllLaterWrites(ulong laterWrites, int remainingCount)
    {
        SetFactor(1);
        fixture.Scrub();
        Cluster.UnixMs += 25_000;

        WriteUnseen(laterWrites);

        RunMoves().Should().HaveCount(remainingCount);
        WaitsFor.Should().Be(remainingCount == 1 ? null : MessageCode.RemovalAwaitsScrub);
    }

    [Theory]
    [InlineData(2_000)]
    [InlineData(30_000)]
    public void BusyShard_GivesUpOneReplicaForEachScrub_AndThenGoesFirstAgain(long routeGraceMs)
    {
        Cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", routeGraceMs)])).IsAccepted.Should().BeTrue();
        RunMoves().Should().HaveCount(3, "removals wait for workers that have only just started");
        SetFactor(1);
        fixture.Scrub();

        RunMoves(writesPerRound: 20, roundsPerMembership: 6).Should().HaveCount(2);
        ScrubNeeds.GetSurplusCheck(fixture.State, fixture.Shard).Should().Be(SurplusCheck.Due);
        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BeGreaterThan(fixture.Shard.Scrub!.VisitRevision);

        fixture.Scrub();

        RunMoves(writesPerRound: 20, roundsPerMembership: 6).Should().ContainSingle();
    }

    [Fact]
    public void ExpiredScrub_WithoutARemoval_DoesNotPutItsShardAheadOfOthers()
    {
        SetFactor(1);
        fixture.Scrub();
        Cluster.UnixMs += 55_000;
        WriteUnseen(100);

        ScrubNeeds.FindWantedRevision(fixture.State, fixture.Shard).Should().BeLessThanOrEqualTo(fixture.Shard.Scrub!.VisitRevision);
        ScrubSchedule.FindDue(fixture.State, Cluster.UnixMs, 1).Should().ContainSingle();
    }

    [Theory]
    [InlineData(1, CopyVerdict.None)]
    [InlineData(2, CopyVerdict.None)]
    [InlineData(3, CopyVerdict.Lacking)]
    public void OnlyCopyThatLacksNothing_Remains(ulong wholeId, CopyVerdict verdict)
    {
        SetFactor(1);
        ulong[] otherIds = [.. fixture.Shard.Replicas.Remove(wholeId)];

        fixture.Scrub(
            [.. otherIds.Select(id => new CopyFinding(id, verdict, 99) { OnlyLacks = true })],
            [.. otherIds.Select(id => new CopyDifference(id, wholeId))]);

        RunMoves().Should().Equal(wholeId);
    }

    [Fact]
    public void CopyWithAGap_ThatHoldsWhatTheOthersLack_KeepsAllReplicas()
    {
        Cluster.SetReasons(1, CopyReason.Gap, 3);
        SetFactor(1);

        fixture.Scrub(differences: [new(1, 3), new(2, 3)]);

        WaitsFor.Should().Be(MessageCode.RemovalWouldLoseVectors);
        fixture.State.GetFindingsText("shards-over-replicated").Should().Contain("might lose vectors").And.Contain("--accept-loss");
        RunMoves(writesPerRound: 20).Should().HaveCount(3);
        WaitsFor.Should().Be(MessageCode.RemovalWouldLoseVectors, "a finding outlasts its scrub");
    }

    [Fact]
    public void AllCopiesMarked_NoAdviceIsToRefill()
    {
        SetFactor(1);

        fixture.Scrub([new(1, CopyVerdict.Lacking, 50), new(2, CopyVerdict.Lacking, 50), new(3, CopyVerdict.Lacking, 50)]);

        WaitsFor.Should().Be(MessageCode.AllReplicasMarked);
        fixture.State.GetFindingsText("shards-over-replicated").Should().Contain("load a new collection")
            .And.NotContain("refill and");
    }

    [Fact]
    public void AcceptLoss_ShowsInTheFinding_AndIsWithdrawnByTheSameRulesWithoutIt()
    {
        SetFactor(1, acceptsLoss: true);
        Cluster.Apply(new StartMoves(MovePlanner.Plan(fixture.State))).IsAccepted.Should().BeTrue();
        fixture.State.GetFindingsText("shards-over-replicated").Should().Contain("without --accept-loss");

        SetFactor(1);

        RunMoves().Should().HaveCount(3);
        WaitsFor.Should().Be(MessageCode.RemovalAwaitsScrub);
        fixture.State.History.Entries.Should().ContainSingle(entry => entry.Text.Code == MessageCode.LossNoLongerAccepted);
    }

    [Fact]
    public void AcceptLoss_ReleasesAWaitingRemovalAndKeepsTheBestCopy()
    {
        fixture.Scrub([new(1, CopyVerdict.Lacking, 99), new(2, CopyVerdict.Lacking, 5), new(3, CopyVerdict.Lacking, 5)]);
        SetFactor(1);
        RunMoves().Should().HaveCount(3);

        SetFactor(1, acceptsLoss: true);

        RunMoves().Should().Equal(1);
        fixture.State.History.Entries.Should().ContainSingle(entry => entry.Text.Code == MessageCode.LossAccepted);
    }

    [Fact]
    public void AcceptLoss_DoesNotGiveUpASoundCopyForOneThatIsMarkedLater()
    {
        SetFactor(1, acceptsLoss: true);
        Cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Trim, 1, 0, 1, CodedMessage.FromText("why"))])).IsAccepted.Should().BeTrue();

        fixture.MarkIncomplete(2, 3);

        RunMoves().Should().Equal(1);
    }

    [Fact]
    public void AcceptLoss_EndsWithTheNextChangeOfTheFactor()
    {
        SetFactor(1, acceptsLoss: true);
        SetFactor(3);

        SetFactor(1);

        RunMoves().Should().HaveCount(3);
    }

    [Fact]
    public void AcceptLoss_NeedsLevel5()
    {
        var command = new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false);

        command.GetRequiredFeatureLevel().Should().Be(FeatureLevels.First);
        (command with { AcceptsLoss = true }).GetRequiredFeatureLevel().Should().Be(Level5.CopyReasons);
    }

    [Theory]
    [InlineData(true, false, FeatureLevels.Newest)]
    [InlineData(false, true, Level12.ScrubbedSurplus - 1)]
    [InlineData(false, false, Level4.ProvenRemovals)]
    public void TrustOrOlderLevels_NeedNoScrub(bool trustsReplicas, bool hasFullSnapshots, int featureLevel)
    {
        fixture = new(trustsReplicas, hasFullSnapshots, featureLevel);

        SetFactor(1);

        RunMoves().Should().ContainSingle();
    }

    [Fact]
    public void WorkersWithFullSnapshots_WaitForAScrub_AndGiveUpTheCopyThatWasDamagedBefore()
    {
        fixture = new(hasFullSnapshots: true);
        SetFactor(1);
        RunMoves().Should().HaveCount(3);

        fixture.Scrub([new(2, CopyVerdict.Lacking, 40) { OnlyLacks = true }], [new(2, 1), new(2, 3)]);

        RunMoves().Should().ContainSingle().And.NotContain(2);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void DeadWorker_HoldsUpTheRemovalUntilItsDiskIsLostOrALossIsAccepted(bool acceptsLoss)
    {
        fixture = new(hasFullSnapshots: true);
        Cluster.MarkDown(3);
        SetFactor(1);

        RunMoves(deadId: 3).Should().HaveCount(3);
        WaitsFor.Should().Be(MessageCode.RemovalAwaitsDeadWorker);
        fixture.State.GetFindingsText("shards-over-replicated").Should().ContainAll("disk-lost 3", "--accept-loss");

        if (acceptsLoss)
        {
            SetFactor(1, acceptsLoss);
        }
        else
        {
            Cluster.Apply(new DeclareDiskLost(3)).IsAccepted.Should().BeTrue();
            RunMoves(deadId: 3).Should().HaveCount(2);
            fixture.Scrub();
        }

        RunMoves(deadId: 3).Should().ContainSingle().And.NotContain(3);
    }

    [Theory]
    [InlineData(Level13.MissedIds, 1)]
    [InlineData(Level13.MissedIds - 1, 3)]
    public void EmptiedShard_ReachesItsFactorOnceItIsConfirmedAsEmpty(int level, int remainingCount)
    {
        fixture = new(hasFullSnapshots: true, featureLevel: level);
        SetFactor(1);
        FindNothing();
        RunMoves().Should().HaveCount(3);

        ConfirmAsEmpty();

        RunMoves().Should().HaveCount(remainingCount);
    }

    [Fact]
    public void EmptiedShard_WaitsWithTheCommandThatConfirmsIt()
    {
        SetFactor(1);

        FindNothing();

        const string Command = "'vectron-pd worker confirm 1 --allow-empty'";
        ScrubNeeds.ExplainWaitingRemoval(fixture.State, fixture.Shard)!.ToString().Should().Contain(Command);
        fixture.State.GetFindingsText("shards-over-replicated").Should().Contain(Command);
    }

    [Fact]
    public void ConfirmedEmptyShard_NeedsAScrubAfterTheRequest_AndAnotherAfterManyWrites()
    {
        ConfirmAsEmpty();
        SetFactor(1);
        RunMoves().Should().HaveCount(3);
        FindNothing();
        WaitsFor.Should().BeNull();

        WriteUnseen(51);

        RunMoves().Should().HaveCount(3);
    }

    private void FindNothing()
    {
        var result = new ScrubResult(fixture.State.Revision, index, [], []) { IsEmpty = true };
        Cluster.Apply(new RecordScrub([new ScrubbedShard(1, fixture.Shard.Epoch, [], [], result)]));
    }

    private void ConfirmAsEmpty()
    {
        var confirmation = fixture.CreateConfirmation(1);
        FindNothing();
        Cluster.Apply(confirmation).Message.Should().BeEmpty();
    }

    private void SetFactor(int factor, bool? acceptsLoss = null) =>
        Cluster.Apply(new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: false)
        {
            AcceptsLoss = acceptsLoss,
        }).IsAccepted.Should().BeTrue();

    // No member ever reports a lag, so any of them may have missed these writes.
    private void WriteUnseen(ulong count) => fixture.ReportAppliedIndex(index += count, 1, 2, 3);

    // Plays the scheduler and obedient workers for several minutes. Returns the remaining replicas.
    private ulong[] RunMoves(ulong writesPerRound = 0, int roundsPerMembership = 1, ulong deadId = 0)
    {
        for (var round = 0; round < 100; round++)
        {
            Cluster.UnixMs += 5_000;
            index += writesPerRound;
            if (MoveTimeouts.FindShardsToReview(fixture.State, Cluster.UnixMs) is [_, ..] shardIds)
            {
                Cluster.Apply(new ReviewMoves(shardIds));
            }

            if (MovePlanner.Plan(fixture.State) is [_, ..] moves)
            {
                Cluster.Apply(new StartMoves(moves));
            }

            foreach (var id in fixture.Shard.Hosts.Where(id => id != deadId))
            {
                var shard = fixture.Shard;
                var leaderId = shard.Replicas.Contains(shard.LeaderId) ? shard.LeaderId : shard.Replicas[0];
                var reportsMembers = id == leaderId && round % roundsPerMembership == 0;
                Cluster.Apply(MoveScenario.CreateHeartbeat(id, shard.Epoch, index, leaderId) with { Memberships = reportsMembers ? [new(1, 7, shard.Replicas)] : [] });
            }
        }

        return [.. fixture.Shard.Replicas];
    }
}
