using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Answers;

public sealed class MovePlanTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4 });

    public MovePlanTests()
    {
        cluster.Create("docs");
        foreach (var worker in cluster.Current.Workers.Values)
        {
            SendHeartbeat(worker.Id);
        }
    }

    [Fact]
    public void Whole_SimulatedDrain_PlansToMoveEveryReplicaWithoutChangingTheState()
    {
        var replicasOnWorker1 = cluster.Worker(1).Shards;

        var plan = MovePlan.Whole(MovePlan.Suppose(cluster.Current, [1], []));

        plan.Moves.Select(move => move.ShardId).Order().Should().Equal(replicasOnWorker1);
        plan.Moves.Should().OnlyContain(move => move.Kind == MoveKind.Drain && move.SourceId == 1);
        plan.Describe(cluster.Current).Should().Equal($"{replicasOnWorker1.Count} moves: {replicasOnWorker1.Count} drain.");
        cluster.Worker(1).IsDraining.Should().BeFalse();
    }

    [Fact]
    public void Whole_SimulatedWorkerFailure_PlansRepairsAndIgnoresUnknownWorkers() =>
        MovePlan.Whole(MovePlan.Suppose(cluster.Current, [], [1, 99])).Moves
            .Should().HaveCount(cluster.Worker(1).Shards.Count).And.OnlyContain(move => move.Kind == MoveKind.Repair);

    [Fact]
    public void Hash_SameMovesAfterMoreHeartbeats_IsUnchanged()
    {
        cluster.Do(new DrainWorker(1));
        var plan = MovePlan.Next(cluster.Current);
        plan.Moves.Should().NotBeEmpty();

        SendHeartbeat(2);

        MovePlan.Next(cluster.Current).Revision.Should().BeGreaterThan(plan.Revision);
        MovePlan.Next(cluster.Current).Hash.Should().Be(plan.Hash);
        cluster.Do(new UndrainWorker(1));
        MovePlan.Next(cluster.Current).Hash.Should().NotBe(plan.Hash);
    }

    [Fact]
    public void Next_WhileDrainsArePaused_StillPlansDrainMoves()
    {
        cluster.Do(new DrainWorker(1));
        cluster.Do(new PauseScheduling(SchedulingKind.Drain, ""));

        MovePlan.Next(cluster.Current).Moves.Should().NotBeEmpty();
        MovePlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Progress_DuringADrain_CountsRunningAndPendingMoves()
    {
        var replicasOnWorker1 = cluster.Worker(1).Shards.Count;
        cluster.Do(new DrainWorker(1));
        cluster.Do(new StartMoves([.. MovePlan.Next(cluster.Current).Moves.Take(1)]));

        var progress = MoveProgress.Of(cluster.Current);

        progress.OnTheirWay.Should().ContainSingle();
        progress.Wanted.Should().Be(replicasOnWorker1 - 1);
        progress.MsLeft.Should().Be(-1);
        progress.Describe(cluster.Current)[0].Should().Be(
            $"1 move in progress, {replicasOnWorker1 - 1} more planned, 0 completed in the last 10 min.");
        MoveProgress.WaitsFor(cluster.Current, progress.OnTheirWay[0]).Should().EndWith("has yet to report the shard as running");
    }

    [Fact]
    public void Progress_WithoutMoves_ReportsThatThereAreNoMoves() =>
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should().Equal("No moves are in progress or needed.");

    [Fact]
    public void Describe_NoEligibleWorkerForALostReplica_GivesTheReason()
    {
        foreach (var id in new ulong[] { 3, 4 })
        {
            cluster.Do(new DeclareDiskLost(id));
        }

        var progress = MoveProgress.Of(cluster.Current).Describe(cluster.Current);

        progress.Should().StartWith("No move can start now.").And.ContainMatch("4 shards * Shard 1 waits. No eligible worker: 3 already hold it*");
        MovePlan.Next(cluster.Current).Describe(cluster.Current)[0].Should().Be(progress[0]);
    }

    [Fact]
    public void Describe_SimulatedFailuresWithoutEligibleTargets_SaysThatNothingCanMove()
    {
        var simulated = MovePlan.Suppose(cluster.Current, [], [3, 4]);

        MovePlan.Whole(simulated).Describe(cluster.Current, simulated).Should()
            .StartWith("No move can start now.").And.ContainMatch("4 shards * have too few replicas * Shard 1 waits. *");
    }

    private void SendHeartbeat(ulong id) => cluster.Do(TestCluster.Heartbeat(id) with
    {
        RunningShards = [.. cluster.Worker(id).Shards],
        Leaders = [.. cluster.Worker(id).Shards.Select(shard => new ShardLeaderReport(shard, cluster.Shard(shard).Replicas[0]))],
    });
}
