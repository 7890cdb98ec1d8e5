using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Repairs;

public sealed class UnaskedRepairTests
{
    private readonly RepairScenario scenario = new(spareCount: 1);

    private ulong Damaged => scenario.Follower;

    private TestCluster Cluster => scenario.Cluster;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void LackingCopy_IsReplacedByAMove_ThatNeverLowersTheRedundancy(int trustsReplicas)
    {
        scenario.Set("trust_replicas", trustsReplicas);
        scenario.Mark(Damaged);
        scenario.State.GetFindingsText("copies-marked").Should().Contain("the driver repairs that by itself");
        scenario.State.GetFindingsText("copies-repairing").Should().Contain($"of shard 1 on worker {Damaged}");

        scenario.Run(observe: () => scenario.Shard.Replicas.Length.Should().BeGreaterThanOrEqualTo(3));

        scenario.ShouldBeWhole();
        scenario.Shard.Replicas.Should().Contain(4).And.NotContain(Damaged);
    }

    [Fact]
    public void WithoutASpareWorker_TheCopyStays_AndDoctorNamesTheCommand()
    {
        var crowded = new RepairScenario(spareCount: 0);
        crowded.Mark(crowded.Follower);

        crowded.ShouldKeep(crowded.Follower);

        crowded.State.GetFinding("copies-marked")!.Commands.Should().Equal("vectron-pd repair docs");
        crowded.State.GetFinding("copies-repairing").Should().BeNull();
    }

    [Fact]
    public void SpareWorker_ThatWouldPutTwoReplicasIntoOneZone_IsNotUsed()
    {
        foreach (var id in scenario.State.Workers.Keys)
        {
            Cluster.Register((int)id, $"zone-{(id == 4 ? scenario.Other : id)}", MoveTestCluster.Rejoin);
        }

        scenario.Workers.RunFor(30_000);
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
        scenario.Outlook.Should().Contain("no worker is spare");
    }

    [Fact]
    public void CopyThatWasEverCalledStale_Stays_AlsoAfterALaterMark()
    {
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Stale, 95)]);
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
        scenario.Outlook.Should().Contain("may hold writes that the others have lost");
    }

    [Fact]
    public void CopyThatLacksAndMayBeStaleToo_Stays()
    {
        scenario.Scrub([RepairScenario.Lacking(Damaged) with { OnlyLacks = null }]);
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
    }

    [Fact]
    public void CopyThatOnceHeldWhatAnotherLacked_Stays_AfterThatDifferenceIsResolved()
    {
        scenario.Scrub(differences: [new CopyDifference(scenario.Other, HolderId: Damaged)]);
        scenario.Scrub();
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
    }

    [Fact]
    public void StaleVerdict_DuringTheMove_StopsTheRemoval_UntilAnOperatorAcceptsTheLoss()
    {
        scenario.Mark(Damaged);
        scenario.RunUntil(MovePhase.RemovalDue);
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.None, 50)]);

        scenario.ShouldKeep(Damaged);
        scenario.Request(Damaged).Message.Should().Contain("may hold writes");
        scenario.Request(Damaged, acceptsLoss: true).Message.Should().BeEmpty();
        scenario.Run();

        scenario.ShouldBeWhole();
    }

    [Fact]
    public void SecondMark_StopsTheRepair_AndDoctorAdvisesANewCollection()
    {
        scenario.Scrub([RepairScenario.Lacking(Damaged), RepairScenario.Lacking(scenario.Other)]);

        scenario.ShouldKeep(Damaged);

        scenario.Shard.Epoch.Should().Be(1);
        scenario.State.GetFindingsText("copies-marked").Should().Contain("into a new collection");
    }

    [Fact]
    public void OtherCopies_ThatDiffer_StopTheRepair()
    {
        var difference = new CopyDifference(scenario.Other, scenario.Shard.LeaderId);
        scenario.Scrub([RepairScenario.Lacking(Damaged)], [difference]);

        scenario.ShouldKeep(Damaged);
        scenario.Request(Damaged).Message.Should().Contain("differ from each other");
    }

    [Fact]
    public void UnprovenOtherCopy_StopsTheRepair_DespiteTrustReplicas()
    {
        scenario.Set("trust_replicas", 1);
        scenario.Mark(Damaged);
        Cluster.SetShard(scenario.Shard.WithReasonRecord(scenario.Other, new(scenario.Other, CopyReason.Gap, 1)));

        scenario.Workers.RunFor(60_000);

        scenario.Shard.Epoch.Should().Be(1);
        scenario.Outlook.Should().Contain($"needs the copy on worker {scenario.Other} to be proven");
    }

    [Fact]
    public void OldScrub_StartsNoRepair()
    {
        Cluster.Apply(new PauseScheduling(SchedulingKind.CopyRepair, ""));
        scenario.Mark(Damaged);
        scenario.Workers.RunFor(400_000);
        Cluster.Apply(new ResumeScheduling(SchedulingKind.CopyRepair));

        scenario.Workers.RunFor(60_000);

        scenario.Shard.Epoch.Should().Be(1);
        scenario.Outlook.Should().Contain("needs a new scrub");
    }

    [Theory]
    [InlineData(SchedulingKind.CopyRepair, "paused copy-repair.")]
    [InlineData(SchedulingKind.Repair, "paused repair.")]
    public void Pause_HoldsTheRepairBack(SchedulingKind kind, string explanation)
    {
        Cluster.Apply(new PauseScheduling(kind, ""));
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
        scenario.Outlook.Should().EndWith(explanation);
    }

    [Fact]
    public void MarkFromLevel12_NeedsARequest()
    {
        Cluster.Machine.Restore(scenario.State with { FeatureLevel = 12 });
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Lacking, 60)]);
        Cluster.Apply(new RaiseFeatureLevel(FeatureLevels.Newest));
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
        scenario.Outlook.Should().Contain("predates a restore or an upgrade");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void DamageFromBeforeARestore_NeedsARequest(bool isMarkRestored)
    {
        if (isMarkRestored)
        {
            scenario.Mark(Damaged);
        }

        Cluster.Apply(new DeclareRestore(""));
        Cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().BeEmpty();
        scenario.Workers.RunFor(30_000);
        scenario.Mark(Damaged);

        scenario.ShouldKeep(Damaged);
        scenario.Outlook.Should().Contain("predates a restore or an upgrade");
    }

    [Theory]
    [InlineData(23, true)]
    [InlineData(25, false)]
    public void SecondDamage_WithinADay_StopsTheRepairsForGood(int hours, bool isStopped)
    {
        scenario.Mark(Damaged);
        scenario.Run();
        Cluster.SetShard(scenario.Shard with { RepairedUnixMs = Cluster.UnixMs - (hours * 3_600_000L) });

        scenario.Mark(scenario.Other);
        scenario.Run();

        scenario.Shard.Replicas.Contains(scenario.Other).Should().Be(isStopped);
        scenario.State.GetFindingsText("copies-marked").Contains("damaged again within a day").Should().Be(isStopped);
    }

    [Fact]
    public void MarkedLeader_ThatCanHandOver_DoesSoFirst()
    {
        var leaderId = scenario.Shard.LeaderId;
        Cluster.Register((int)leaderId, "", [.. MoveTestCluster.Rejoin, WorkerCapability.LeaderTransfer]);
        scenario.Workers.RunFor(30_000);
        scenario.Mark(leaderId);

        scenario.Run(observe: () => (scenario.Shard is { IsMoving: true } shard && shard.LeaderId == leaderId)
            .Should().BeFalse());

        scenario.ShouldBeWhole();
    }

    [Fact]
    public void MarkedLeader_ThatCannotHandOver_Stays_AndItsMoveIsRefusedWithTheTrueReason()
    {
        var leaderId = scenario.Shard.LeaderId;
        scenario.Mark(leaderId);

        scenario.ShouldKeep(leaderId);

        Cluster.Apply(new MoveReplica(1, leaderId, 4)).Message.Should().Contain("would send its own damaged copy");
    }

    [Fact]
    public void MissingReplicas_ComeFirst()
    {
        var two = new RepairScenario(spareCount: 2, shardCount: 2);
        two.Cluster.SetShard(two.Cluster.Shard(2) with { ReplicationFactor = 4 });
        two.Cluster.Machine.Restore(two.State with { MisreplicatedShards = [2] });
        two.Mark(two.Follower);

        MovePlanner.Plan(two.State).Select(move => move.Kind)
            .Should().Equal(MoveKind.FillUp, MoveKind.CopyRepair);
    }

    [Fact]
    public void Balancing_LeavesAnOutvotedCopyWhereItIs()
    {
        var many = new RepairScenario(spareCount: 3, shardCount: 4);
        foreach (var shard in many.State.Shards.Values)
        {
            var followerId = shard.Replicas.Last(id => id != shard.LeaderId);
            many.Scrub([new CopyFinding(followerId, CopyVerdict.Stale, 95)], shardId: shard.Id);
        }

        many.Cluster.Apply(new ResumeScheduling(SchedulingKind.Rebalance));
        many.Run();

        many.State.DamagedShards.Should().HaveCount(4);
    }

    [Fact]
    public void SpreadOverZones_LeavesAnOutvotedCopyWhereItIs()
    {
        foreach (var id in scenario.State.Workers.Keys)
        {
            Cluster.Register((int)id, $"zone-{(id == Damaged ? scenario.Other : id)}", MoveTestCluster.Rejoin);
        }

        scenario.Workers.RunFor(30_000);
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Stale, 95)]);
        Cluster.Apply(new ResumeScheduling(SchedulingKind.Rebalance));

        scenario.Run(1_800_000);

        scenario.Shard.Replicas.Should().Contain(Damaged);
        scenario.State.GetFinding("zone-spread")!.Outlook.Should().Contain("may hold writes");
    }

    [Fact]
    public void SurplusOfACancelledMove_IsNotTrimmedAtTheCostOfAnOutvotedCopy()
    {
        Cluster.Apply(new MoveReplica(1, scenario.Other, 4)).Message.Should().BeEmpty();
        scenario.RunUntil(MovePhase.RemovalDue);
        var otherIds = scenario.Shard.Replicas.Remove(Damaged);
        CopyDifference[] differences = [.. otherIds.Select(id => new CopyDifference(id, Damaged))];
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Stale, 60)], differences);
        scenario.Request(Damaged, acceptsLoss: true).Message.Should().Contain("moves cancel");

        Cluster.Apply(new CancelMove(1)).Message.Should().BeEmpty();
        scenario.ShouldKeep(Damaged);

        scenario.Request(Damaged, acceptsLoss: true).Message.Should().BeEmpty();
        scenario.Scrub(differences: differences);
        scenario.Run();
        scenario.ShouldBeWhole();
    }

    [Fact]
    public void OtherCopies_ThatAreAllUnverifiedAndLackSomething_LeaveOnlyANewCollection()
    {
        ulong[] otherIds = [scenario.Other, scenario.Shard.LeaderId];
        Cluster.SetReasons(1, CopyReason.Gap, otherIds);

        scenario.Scrub([RepairScenario.Lacking(Damaged)], [.. otherIds.Select(id => new CopyDifference(id, Damaged))]);

        scenario.Outlook.Should().Contain("into a new collection");
    }
}
