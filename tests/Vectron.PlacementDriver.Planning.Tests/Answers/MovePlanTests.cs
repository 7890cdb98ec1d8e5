using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

public sealed class MovePlanTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4 });

    public MovePlanTests()
    {
        cluster.CreateCollection("docs");
        foreach (var worker in cluster.Current.Workers.Values)
        {
            SendHeartbeat(worker.Id);
        }
    }

    [Fact]
    public void CreateForAllMoves_SimulatedDrain_PlansToMoveEveryReplicaWithoutChangingTheState()
    {
        var replicasOnWorker1 = cluster.Worker(1).Shards;

        var plan = MovePlan.CreateForAllMoves(MovePlan.CreateHypotheticalState(cluster.Current, [1], []));

        plan.Moves.Select(move => move.ShardId).Order().Should().Equal(replicasOnWorker1);
        plan.Moves.Should().OnlyContain(move => move.Kind == MoveKind.Drain && move.SourceId == 1);
        // The text gives the total number of moves, and then the number of each kind.
        plan.Describe(cluster.Current).Should().Equal($"{replicasOnWorker1.Count} moves: {replicasOnWorker1.Count} drain.");
        cluster.Worker(1).IsDraining.Should().BeFalse();
    }

    [Fact]
    public void CreateForAllMoves_SimulatedWorkerFailure_PlansRepairsAndIgnoresUnknownWorkers() =>
        MovePlan.CreateForAllMoves(MovePlan.CreateHypotheticalState(cluster.Current, [], [1, 99])).Moves
            .Should().HaveCount(cluster.Worker(1).Shards.Count).And.OnlyContain(move => move.Kind == MoveKind.Repair);

    [Fact]
    public void Hash_SameMovesAfterMoreHeartbeats_IsUnchanged()
    {
        cluster.Apply(new DrainWorker(1));
        var plan = MovePlan.CreateForNextMoves(cluster.Current);
        plan.Moves.Should().NotBeEmpty();

        SendHeartbeat(2);

        MovePlan.CreateForNextMoves(cluster.Current).Revision.Should().BeGreaterThan(plan.Revision);
        MovePlan.CreateForNextMoves(cluster.Current).Hash.Should().Be(plan.Hash);
        cluster.Apply(new UndrainWorker(1));
        MovePlan.CreateForNextMoves(cluster.Current).Hash.Should().NotBe(plan.Hash);
    }

    [Fact]
    public void CreateForNextMoves_WhileDrainsArePaused_StillPlansDrainMoves()
    {
        cluster.Apply(new DrainWorker(1));
        cluster.Apply(new PauseScheduling(SchedulingKind.Drain, ""));

        MovePlan.CreateForNextMoves(cluster.Current).Moves.Should().NotBeEmpty();
        MovePlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Progress_DuringADrain_CountsRunningAndPendingMoves()
    {
        var replicasOnWorker1 = cluster.Worker(1).Shards.Count;
        cluster.Apply(new DrainWorker(1));
        cluster.Apply(new StartMoves([.. MovePlan.CreateForNextMoves(cluster.Current).Moves.Take(1)]));

        var progress = MoveProgress.Of(cluster.Current);

        progress.MovingShards.Should().ContainSingle();
        progress.PlannedCount.Should().Be(replicasOnWorker1 - 1);
        progress.RemainingMs.Should().Be(-1, "the remaining time cannot be estimated yet");
        progress.Describe(cluster.Current)[0].Should().Be(
            $"1 move in progress, {replicasOnWorker1 - 1} more planned, 0 completed in the last 10 min.");
        MoveProgress.DescribeWait(cluster.Current, progress.MovingShards[0]).Should().EndWith("has yet to report the shard as running");
    }

    [Fact]
    public void Progress_WithoutMoves_ReportsThatThereAreNoMoves() =>
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should().Equal("No moves are in progress or needed.");

    [Fact]
    public void Describe_NoEligibleWorkerForALostReplica_GivesTheReason()
    {
        foreach (var id in new ulong[] { 3, 4 })
        {
            cluster.Apply(new DeclareDiskLost(id) { Force = true });
        }

        var progress = MoveProgress.Of(cluster.Current).Describe(cluster.Current);

        // "3 already hold it" means that three workers already hold the shard.
        progress.Should().StartWith("No move can start now.").And.ContainMatch("4 shards * Shard 1 is waiting. No eligible worker: 3 already hold it*");
        MovePlan.CreateForNextMoves(cluster.Current).Describe(cluster.Current)[0].Should().Be(progress[0]);
    }

    [Fact]
    public void Describe_SimulatedFailuresWithoutEligibleTargets_SaysThatNothingCanMove()
    {
        var simulatedState = MovePlan.CreateHypotheticalState(cluster.Current, [], [3, 4]);

        MovePlan.CreateForAllMoves(simulatedState).Describe(cluster.Current, simulatedState).Should()
            .StartWith("No move can start now.").And.ContainMatch("In that case: 4 shards * have too few replicas * Shard 1 is waiting. *");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Describe_SimulatedDrainOrFailure_DoesNotClaimThatItHappened(bool isDrain)
    {
        var simulatedState = MovePlan.CreateHypotheticalState(cluster.Current, isDrain ? [1] : [], isDrain ? [] : [1]);

        var sentences = MovePlan.CreateForAllMoves(simulatedState).Describe(cluster.Current, simulatedState);

        sentences.Should().StartWith(isDrain ? "3 moves: 3 drain." : "3 moves: 3 repair.").And.NotContainMatch("*is draining*").And.NotContainMatch("*about to start*");
    }

    [Fact]
    public void Describe_AnotherChangeDuringADrain_DoesNotSayThatTheDrainWaits()
    {
        cluster.Apply(new DrainWorker(1));
        cluster.Apply(new StartMoves(MovePlan.CreateForNextMoves(cluster.Current).Moves));
        cluster.Current.MovingShards.Should().NotBeEmpty();

        var sentences = MovePlan.CreateForAllMoves(cluster.Current).Describe(cluster.Current, cluster.Current);

        sentences.Should().ContainMatch("Not counted: * that would be in progress.").And.NotContainMatch("*have to wait*");
    }

    private void SendHeartbeat(ulong id) => cluster.Apply(TestCluster.Heartbeat(id) with
    {
        RunningShards = [.. cluster.Worker(id).Shards],
        Leaders = [.. cluster.Worker(id).Shards.Select(shard => new ShardLeaderReport(shard, cluster.Shard(shard).Replicas[0]))],
    });
}
