using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Repairs;

public sealed class RequestedRepairTests
{
    private readonly RepairScenario scenario = new(spareCount: 0);

    private ulong Damaged => scenario.Follower;

    private TestCluster Cluster => scenario.Cluster;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WithoutASpareWorker_TheCopyIsRemoved_AndTheSameWorkerGetsANewOne(bool isLeader)
    {
        var workerId = isLeader ? scenario.Shard.LeaderId : Damaged;
        scenario.Mark(workerId);
        scenario.Request(workerId).Message.Should().BeEmpty();
        var moves = new HashSet<(MoveKind, ulong, ulong)>();

        // The workers have only just started, so this also needs them to count as caught up by their indexes.
        scenario.Run(150_000, observe: () =>
        {
            if (scenario.Shard.Move is { } move)
            {
                moves.Add((move.Kind, move.SourceId, move.TargetId));
            }
        });

        scenario.ShouldBeWhole();
        moves.Should().Equal((MoveKind.CopyRepair, workerId, 0), (MoveKind.FillUp, 0, workerId));
    }

    [Fact]
    public void RestartedMember_ThatHasNotCaughtUp_DelaysTheRemoval()
    {
        BeginRemoval();
        scenario.Workers.FallingBehind.Add(scenario.Other);
        scenario.Workers.Restart(scenario.Other);

        scenario.Run(120_000, observe: () => scenario.Shard.Replicas.Should().Contain(Damaged));
        scenario.Workers.FallingBehind.Clear();
        scenario.Run(150_000);

        scenario.ShouldBeWhole();
    }

    [Fact]
    public void PoorIndex_IsRepairedOnlyOnRequest()
    {
        var roomy = new RepairScenario(spareCount: 1);
        roomy.Scrub(poorIds: [roomy.Follower]);
        roomy.ShouldKeep(roomy.Follower);
        roomy.State.GetFinding("index-poor")!.Commands.Should().Contain("vectron-pd repair docs");

        roomy.Scrub(poorIds: [roomy.Follower]);
        roomy.Request(roomy.Follower).Message.Should().BeEmpty();
        roomy.Run();

        roomy.ShouldBeWhole();
    }

    [Fact]
    public void UndecidedVote_TheNamedLeaderIsRemovedFirst_SoThatItIsNotCloned()
    {
        var roomy = new RepairScenario(spareCount: 1);
        var leaderId = roomy.Shard.LeaderId;
        roomy.Scrub(differences: [new(leaderId, roomy.Follower), new(leaderId, roomy.Other)]);

        roomy.Request(leaderId).Message.Should().BeEmpty();
        roomy.RunUntil(MovePhase.RemovalDue);

        roomy.Shard.Move!.TargetId.Should().Be(0);
    }

    [Fact]
    public void SoundCopy_IsRefused() => scenario.Request(Damaged).Message.Should().Contain("no scrub has found damage");

    [Fact]
    public void WorkerThatCannotReturn_IsRefusedBeforeTheRemoval()
    {
        var stuck = new RepairScenario(spareCount: 0, shardCount: 1, withoutRejoin: [1, 2, 3]);
        stuck.Mark(stuck.Follower);

        stuck.Request(stuck.Follower).Message.Should().Contain("no worker would get a new copy");
    }

    [Fact]
    public void FactorOfTwo_IsRefused()
    {
        scenario.Mark(Damaged);
        Cluster.Apply(new SetCollectionPlacement("docs", 2, CollectionPlacement.Default, Forced: true));

        scenario.Request(Damaged).Message.Should().Contain("too few replicas to remove one first");
    }

    [Fact]
    public void RequestForAFormerReplica_DoesNotHitItsSuccessor()
    {
        var request = new RequestRepairs([new CopyToRepair(1, Damaged, scenario.Shard.Epoch, AcceptsLoss: true)]);
        BeginRemoval();
        scenario.Run();
        scenario.Mark(Damaged);

        Cluster.Apply(request).IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void CanStop_CountsTheShardWithoutTheCopyThatIsAboutToGo()
    {
        scenario.Mark(Damaged);
        StopForecaster.Forecast(scenario.State, [scenario.Other]).ShardsLosingQuorum.Should().BeEmpty();

        BeginRemoval();

        StopForecaster.Forecast(scenario.State, [scenario.Other]).ShardsLosingQuorum.Should().Equal(1);
        StopForecaster.Forecast(scenario.State, [Damaged]).ShardsLosingQuorum.Should().BeEmpty();
    }

    [Theory]
    [InlineData("maintenance")]
    [InlineData("death")]
    [InlineData("drain")]
    [InlineData("pause")]
    [InlineData("cancel")]
    [InlineData("restore")]
    [InlineData("dispute")]
    public void ChangeBeforeTheRemoval_KeepsTheCopy(string change)
    {
        BeginRemoval();
        scenario.Workers.RunFor(20_000);

        var outcome = change switch
        {
            "maintenance" => Cluster.Apply(new SetWorkerMaintenance(scenario.Other, Cluster.UnixMs + 3_600_000)),
            "drain" => PutIntoDrain(),
            "pause" => Cluster.Apply(new PauseScheduling(SchedulingKind.Repair, "")),
            "cancel" => Cluster.Apply(new CancelMove(1)),
            "restore" => Restore(),
            "dispute" => Dispute(),
            _ => Kill(),
        };

        outcome.Message.Should().BeEmpty();
        scenario.ShouldKeep(Damaged);
    }

    [Fact]
    public void FillUp_WhoseWorkerHasDied_SaysWhatItWaitsFor()
    {
        BeginRemoval();
        scenario.RunUntil(MovePhase.Removing);
        scenario.Workers.DeadWorkers.Add(Damaged);

        scenario.Run();

        scenario.Outlook.Should().StartWith("The damaged copy of shard 1 is removed. No eligible worker");
    }

    [Theory]
    [InlineData(28, false)]
    [InlineData(29, true)]
    public void AcceptedLoss_DoesNotCoverAClearlyLargerOne(int laterPerMille, bool isKept)
    {
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Stale, 99) { AtRiskPerMille = 4 }]);
        var copy = new CopyToRepair(1, Damaged, scenario.Shard.Epoch, AcceptsLoss: true) { AtRiskPerMille = 4 };
        Cluster.Apply(new RequestRepairs([copy])).Message.Should().BeEmpty();

        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.None, 97) { AtRiskPerMille = laterPerMille }]);
        scenario.Run();

        scenario.Outlook.Contains("may hold writes", StringComparison.Ordinal).Should().Be(isKept);
        scenario.State.DamagedShards.Contains(1).Should().Be(isKept);
    }

    [Fact]
    public void Request_EndsWhenTheCopyIsSoundAgain()
    {
        Cluster.Apply(new PauseScheduling(SchedulingKind.CopyRepair, ""));
        scenario.Scrub(poorIds: [Damaged]);
        scenario.Request(Damaged, acceptsLoss: true).Message.Should().BeEmpty();

        scenario.Scrub();

        scenario.Shard.Repair.Should().BeNull();
    }

    [Fact]
    public void ManyShardsOfOneWorker_LackAVoterOnlyAFewAtATime()
    {
        var many = new RepairScenario(spareCount: 0, shardCount: 10);
        foreach (var name in new[] { "max_moves_per_worker", "max_moves_per_leader", "max_moves_per_zone" })
        {
            many.Set(name, 16);
        }

        foreach (var shardId in many.State.Shards.Keys)
        {
            many.Mark(3, shardId);
            many.Request(3, shardId: shardId).Message.Should().BeEmpty();
        }

        var mostAtOnce = 0;
        many.Run(500_000, observe: () => mostAtOnce = Math.Max(
            mostAtOnce, many.State.Shards.Values.Count(shard => shard.IsMoving || shard.Replicas.Length < 3)));

        many.ShouldBeWhole();
        mostAtOnce.Should().Be(4);
    }

    private void BeginRemoval()
    {
        scenario.Mark(Damaged);
        scenario.Request(Damaged).Message.Should().BeEmpty();
        scenario.RunUntil(MovePhase.RemovalDue);
    }

    // A drain without a target is refused, but one may have been accepted while another worker was still there.
    private CommandOutcome PutIntoDrain()
    {
        var draining = Cluster.Worker(Damaged) with { DrainingSinceUnixMs = Cluster.UnixMs };
        Cluster.Machine.Restore(scenario.State with { Workers = scenario.State.Workers.SetItem(Damaged, draining) });
        return CommandOutcome.Accepted();
    }

    private CommandOutcome Restore()
    {
        Cluster.Apply(new DeclareRestore(""));
        return Cluster.Apply(new LeaveFreeze(Force: true));
    }

    private CommandOutcome Dispute()
    {
        scenario.Scrub([new CopyFinding(Damaged, CopyVerdict.Stale, 50)]);
        return CommandOutcome.Accepted();
    }

    private CommandOutcome Kill()
    {
        scenario.Workers.DeadWorkers.Add(scenario.Other);
        return CommandOutcome.Accepted();
    }
}
