using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>An operator asks for more shards. Three workers hold the collection, and no threshold is set.</summary>
public sealed class RequestedSplitTests
{
    private SplittingCluster scenario = Create(shardCount: 1);

    private TestCluster Cluster => scenario.Cluster;

    [Theory]
    [InlineData(1, 16)]
    [InlineData(1, 3)]
    [InlineData(6, 12)]
    public void Request_CutsEachShardIntoEqualParts_AndStoresTheNumber(int before, int after)
    {
        scenario = Create(before);
        Cluster.Apply(new UpdateSettings([new SettingValue("max_reshapes", 1)]));

        Request(after).Message.Should().BeEmpty();
        for (var remaining = before; remaining > 0; remaining--)
        {
            Check(after).Should().BeEquivalentTo(new { Remaining = remaining, Verdict = GoalVerdict.Pending });
            scenario.StartPlannedReshapes();
            scenario.FinishReshape();
        }

        var ranges = scenario.RoutedShardIds.Select(id => Cluster.Shard(id).Range).ToArray();
        var widths = ranges.Select(range => range.End - range.Start).ToArray();
        ranges.Should().HaveCount(after);
        ranges.Select(range => range.Start).Should().Equal([0, .. ranges[..^1].Select(range => range.End + 1)]);
        ranges[^1].End.Should().Be(ulong.MaxValue);
        (widths.Max() - widths.Min()).Should().BeLessThan(10);
        Cluster.Current.Collections["docs"].ChosenShards.Should().Be(after);
        Check(after).Verdict.Should().Be(GoalVerdict.Reached);
    }

    [Fact]
    public void Progress_ShowsTheShardsThatAreDone_AndTheVectorsThatAreCopied()
    {
        scenario = Create(shardCount: 2);
        Cluster.Apply(new UpdateSettings([new SettingValue("max_reshapes", 1)]));
        Request(4);
        SplitProgress.DescribeAll(Cluster.Current).Should().ContainSingle().Which.Text
            .Should().Match("*'docs' is being split into 4 shards: 0 of 2 old shards done, 0 of 10000*scrub*");

        scenario.StartPlannedReshapes();
        scenario.CountLostVectors = (_, shard) => shard.IsForming ? 2_000 : 0;
        scenario.SendAllHeartbeats();

        Check(4).Reason.Should().StartWith("0 of 2 old shards done, 1000 of 10000 vectors copied; the split of shard");
    }

    [Fact]
    public void Refusals_NameTheCause_AndTheWorkers()
    {
        Cluster.Apply(new UpdateSettings([new SettingValue("gateways_fan_out", 0)]));
        $"{Request(4).Message}".Should().ContainAll("SEARCH_FANOUT_ENABLED=true", "gateways_fan_out=1");

        scenario = Create(shardCount: 2);
        Request(3).Message.Code.Should().Be(MessageCode.SplitNeedsMultiple);
        Request(1).Message.Code.Should().Be(MessageCode.SplitNeedsMultiple);
        Cluster.Apply(TestCluster.Heartbeat(2) with { Load = WorkerLoad.None with { DiskMilliPercent = 90_000 } });
        $"{Request(4).Message}".Should().Match("the disks of these workers cannot hold*2*");
        Cluster.Apply(TestCluster.Heartbeat(3) with { ShardLoads = [new(1, 5_000, 0)] });
        $"{Request(4).Message}".Should().Match("*change 20*3*");
        Cluster.Register(1);
        $"{Request(4).Message}".Should().Match("these workers do not announce both split*1*");
        Cluster.Current.Collections["docs"].Split.Should().BeNull();
    }

    [Fact]
    public void Threshold_SplitsNoOnlyShard_UntilTheFanOutIsDeclared()
    {
        Cluster.Apply(new UpdateSettings([new("split_vectors", 500), new("gateways_fan_out", 0)]));
        scenario.PlanReshapes().Should().BeEmpty();

        Cluster.Apply(new UpdateSettings([new SettingValue("gateways_fan_out", 1)]));

        scenario.PlanReshapes().Should().ContainSingle();
    }

    [Fact]
    public void Start_WaitsForAFreshScrub_WhichTheScrubberDoesFirst()
    {
        scenario.Scrub();
        Cluster.UnixMs += 300_000;
        scenario.SendAllHeartbeats();
        ScrubSchedule.FindDue(Cluster.Current, Cluster.UnixMs, limit: 1).Should().BeEmpty();

        Request(2);

        ReshapePlanner.Plan(Cluster.Current, LoadMap.Of(Cluster.Current)).Should().BeEmpty();
        Check(2).ShardIdsToScrub.Should().Equal(1);
        ScrubSchedule.FindDue(Cluster.Current, Cluster.UnixMs, limit: 1).Should().ContainSingle();
        scenario.PlanReshapes().Should().ContainSingle();
    }

    [Fact]
    public void Start_OfAShardWithUnequalCounts_NeedsAnOperator()
    {
        Request(2);

        Cluster.Apply(new RecordComparedCounts([new(1, Epoch: 1) { Difference = new(3, 4_999, 1, 5_000) }]));

        scenario.PlanReshapes().Should().BeEmpty();
        Check(2).Verdict.Should().Be(GoalVerdict.NeedsOperator);
        Cluster.Current.GetFindingsText("split-requested").Should().Contain("would make a loss final");
        Cluster.Apply(new CancelSplit("docs"));
        Request(2).Message.Code.Should().Be(MessageCode.SplitOfDamagedShard);
    }

    [Theory]
    [InlineData(true, "have not all reported the same count")]
    [InlineData(false, "the new shards have 4998 vectors, but the old ones have 5000")]
    public void Counts_ThatDoNotAddUp_CallTheSplitOff(bool isOriginWrong, string cause)
    {
        Request(2);
        scenario.StartPlannedReshapes();
        scenario.CountLostVectors = (id, shard) => (isOriginWrong ? id == 3 && shard.Sealed : shard.IsForming) ? 1 : 0;

        RunHeartbeats();
        Cluster.Apply(new ReviewReshapes(ReshapeReview.FindReshapesToAbort(Cluster.Current, Cluster.UnixMs)));

        scenario.RoutedShardIds.Should().Equal(1);
        Cluster.Shard(1).Sealed.Should().BeFalse();
        Check(2).Verdict.Should().Be(GoalVerdict.Withdrawn);
        Check(2).Reason.Should().Contain(cause);
    }

    [Fact]
    public void Seal_WaitsForABackupThatKnowsTheSuccessors()
    {
        var olderId = Cluster.Current.NextShardId;
        Cluster.Apply(new SplitCollection("docs", 4, SkipsBackup: false));
        scenario.StartPlannedReshapes();

        Cluster.Apply(new RecordReshapeBackup(olderId));
        RunHeartbeats();
        Cluster.Shard(1).Sealed.Should().BeFalse();
        Check(4).Reason.Should().Contain("backup");

        Cluster.Apply(new RecordReshapeBackup(Cluster.Current.NextShardId));
        scenario.FinishReshape();
        scenario.RoutedShardIds.Should().HaveCount(4);
    }

    [Fact]
    public void Cancel_OfASealedSplit_OpensTheOrigin_AndMarksTheSuccessorsInTheLists()
    {
        Request(4);
        scenario.StartPlannedReshapes();
        scenario.CatchUp();
        Cluster.Shard(1).Sealed.Should().BeTrue();
        Cluster.GetAssignmentsJson(1).Should().NotContain("retiring");

        Cluster.Apply(new CancelSplit("docs")).Message.Should().BeEmpty();

        Cluster.GetAssignmentsJson(1).Should().Contain("\"retiring\":true", Exactly.Times(4)).And.NotContain("sealed");
        Check(4).Verdict.Should().Be(GoalVerdict.Withdrawn);
        scenario.PlanReshapes().Should().BeEmpty();
        Request(2);
        scenario.PlanReshapes().Should().ContainSingle("an operator's request need not wait after a failure");
    }

    [Fact]
    public void ForcedThaw_OfABackupFromBeforeTheSplit_NamesTheCollection_AndNeedsConsent()
    {
        Cluster.Apply(new DeclareRestore(""));
        Cluster.UnixMs += 20_000;
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            Cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [2, 3], Leaders = [new(2, 1), new(3, 1)] });
        }

        $"{Cluster.Apply(new LeaveFreeze(Force: true)).Message}".Should().ContainAll("'docs'", "--accept-loss");

        Cluster.Apply(new LeaveFreeze(Force: true) { AcceptsLoss = true }).Message.Should().BeEmpty();
    }

    // The origin has epoch 1 until its seal. The second successor may lack a leader that reports.
    [Theory]
    [InlineData(3, 1, 0, true)]
    [InlineData(2, 1, 2, true)]
    [InlineData(2, 1, 1, false)]
    [InlineData(3, 2, 2, false)]
    [InlineData(1, 1, 0, false)]
    public void Thaw_OfTheSplitsBackup_CompletesIt_IfTheRoutesMayHaveChanged_AlthoughTheOriginStillRuns(
        ulong originEpoch, ulong successorEpoch, int finishedCount, bool completes)
    {
        FreezeWhileCopying();
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            var finished = new ulong[] { 2, 3 }.Take(id == 1 ? finishedCount : 0);
            Report(id, [new(1, 9, originEpoch), new(2, 9, successorEpoch), new(3, 9, successorEpoch)], finished);
        }

        Cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();

        scenario.RoutedShardIds.Should().Equal(completes ? [2, 3] : [1UL]);
        Cluster.Shard(1).Sealed.Should().Be(completes);
    }

    [Fact]
    public void Thaw_OfTheSplitsBackup_CompletesIt_IfMostWorkersHaveDroppedTheOrigin()
    {
        FreezeWhileCopying();
        Report(1, [new(2, 9, 1), new(3, 9, 1)], finishedIds: []);
        Report(2, [new(2, 9, 1), new(3, 9, 1)], finishedIds: []);

        Cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();

        scenario.RoutedShardIds.Should().Equal(2, 3);
    }

    [Fact]
    public void Thaw_AfterAnAbortThatReachedOnlyOneWorker_KeepsTheOrigin()
    {
        FreezeWhileCopying();
        Report(1, [new(1, 9, 2), new(2, 9, 1), new(3, 9, 1)], finishedIds: [2, 3]);
        Report(2, [new(1, 9, 3), new(2, 9, 2), new(3, 9, 2)], finishedIds: []);

        Cluster.Apply(new LeaveFreeze(Force: false)).Message.Should().BeEmpty();

        scenario.RoutedShardIds.Should().Equal(1);
    }

    [Fact]
    public void Thaw_WhileOneSuccessorHasFinishedAndTheOtherIsUnheard_NeedsConsent()
    {
        FreezeWhileCopying();
        Report(1, [new(1, 9, 2), new(2, 9, 1)], finishedIds: [2]);

        Cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();
        Cluster.Apply(new LeaveFreeze(Force: true)).Message.Code.Should().Be(MessageCode.ThawWouldDeleteCollections);
    }

    [Fact]
    public void Merge_OfShardsOnDifferentWorkers_IsRefused()
    {
        scenario = Create(shardCount: 2);
        var start = new ReshapeStart(ReshapeKind.Merge, [1, 2], [1, 1], HostsOfId: 1, CodedMessage.FromText("small"));
        scenario.Scrub();
        SplitGuards.FindObstacle(Cluster.Current, start).Should().BeNull();

        var moved = Cluster.Shard(2) with { Replicas = [1, 2, 4] };
        var state = Cluster.Current with { Shards = Cluster.Current.Shards.SetItem(2, moved) };

        SplitGuards.FindObstacle(state, start)!.Code.Should().Be(MessageCode.MergeNeedsSameWorkers);
    }

    private static SplittingCluster Create(int shardCount) =>
        new(settings: new ClusterSettings { ShardsPerCollection = shardCount });

    private CommandOutcome Request(int shards) => Cluster.Apply(new SplitCollection("docs", shards, SkipsBackup: true));

    private GoalStatus Check(int shards) => SplitGoal.Check(Cluster.Current, "docs", shards);

    private void FreezeWhileCopying()
    {
        Request(2);
        scenario.StartPlannedReshapes();
        scenario.SendAllHeartbeats();
        Cluster.Apply(new DeclareRestore(""));
        Cluster.UnixMs += 20_000;
    }

    // Worker 1 leads every shard.
    private void Report(ulong workerId, ShardProgressReport[] shards, IEnumerable<ulong> finishedIds) =>
        Cluster.Apply(TestCluster.Heartbeat(workerId) with
        {
            RunningShards = [.. shards.Select(shard => shard.ShardId)],
            Leaders = [.. shards.Select(shard => new ShardLeaderReport(shard.ShardId, 1))],
            Memberships = workerId == 1
                ? [.. shards.Select(shard => new ShardMembershipReport(shard.ShardId, 3, [1, 2, 3]))]
                : [],
            Progress = [.. shards],
            Origins = [.. finishedIds.Select(id => new OriginReport(id, 1, IsFollowing: true, SealedEpoch: 2))],
        });

    private void RunHeartbeats()
    {
        scenario.AreNewShardsCaughtUp = true;
        scenario.GetSealedEpoch = origin => origin.Sealed ? origin.Epoch : 0;
        for (var round = 0; round < 6; round++)
        {
            scenario.SendAllHeartbeats();
        }
    }
}
