using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Statuses;

/// <summary>
/// Tests how long the driver waits for workers that return after an outage or keep restarting. A string such as
/// "a a a" gives the zone of each worker: here, three workers in zone "a".
/// </summary>
public sealed class GracePeriodTests
{
    [Theory]
    [InlineData(Level3.ReturningWorkers, false)]
    [InlineData(Level3.ReturningWorkers - 1, true)]
    public void WorkersThatStartSlightlyLateAfterAnOutage_KeepTheirReplicasIfTheFeatureLevelAllows(int featureLevel, bool losesReplicas)
    {
        var fleet = new Fleet("a a a a a a", featureLevel).CreateCollection();
        fleet.StopWorkers(1, 2, 3, 4, 5, 6);
        fleet.RunMinutes(5);

        fleet.StartWorkers(1, 2, 3, 4);
        fleet.Workers.RunFor(45_000);
        fleet.StartWorkers(5, 6);
        fleet.RunMinutes(10);

        fleet.Shards.Any(shard => !shard.FormerHosts.IsEmpty).Should().Be(losesReplicas);
    }

    [Fact]
    public void WorkerThatDoesNotReturnAfterAnOutage_IsReplacedWhenTheGracePeriodEnds()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.StopWorkers(1, 2, 3, 4);
        fleet.RunMinutes(5);

        fleet.StartWorkers(1, 2, 3);
        fleet.Workers.RunFor(20_000);

        fleet.DescribeMoveProgress().Should().StartWith("No move can start now.").And.Contain("so worker 4 gets time to return. Repair starts in 40 s.");
        fleet.Workers.RunFor(35_000);
        fleet.State.MovingShards.Should().BeEmpty();
        fleet.Workers.RunFor(5_000);
        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void MemberThatFlaps_DoesNotDelayTheRepairOfAReplicaThatWasAlreadyDead()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.StopWorkers(3);
        fleet.RunMinutes(2);
        fleet.StopWorkers(2);
        fleet.RunMinutes(2);

        fleet.StartWorkers(2);
        fleet.AddWorkers("a").Workers.RunFor(15_000);

        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void PausedRepair_IsNotReportedAsUpcoming()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Repair, ""));

        fleet.StopWorkers(1);
        fleet.Workers.RunFor(40_000);

        fleet.DescribeMoveProgress().Should().Contain("Worker 1 is silent. No move starts because an operator has paused repair.").And.NotContain("disk-lost");
    }

    [Fact]
    public void WorkerWithALostDisk_IsReplacedWithoutAGracePeriod()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.StopWorkers(1, 2, 3, 4);
        fleet.RunMinutes(5);
        fleet.StartWorkers(1, 2, 3);
        fleet.Workers.RunFor(20_000);

        fleet.Cluster.Apply(new DeclareDiskLost(4)).IsAccepted.Should().BeTrue();

        MovePlanner.Plan(fleet.State).Should().NotBeEmpty();
    }

    [Fact]
    public void Drain_OfASilentWorker_ReportsWhenTheRepairStarts()
    {
        var fleet = new Fleet("a a a a a").CreateCollection();
        fleet.StopWorkers(1);
        fleet.Workers.RunFor(40_000);

        var warnings = fleet.ApplyAndGetWarnings(new DrainWorker(1));

        const string WaitMessage = "Worker 1 is silent. Unless it returns, repair starts in 20 s. If it is gone for good, run 'vectron-pd worker disk-lost 1' to start the repair now.";
        warnings.Should().ContainMatch("*" + WaitMessage);
        fleet.DescribeMoveProgress().Should().Contain(WaitMessage);
        fleet.Workers.RunFor(20_000);
        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void WorkerThatKeepsRestarting_GetsNoReplicasUntilItIsStable()
    {
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.AddWorkers("a");
        RestartWorkerThreeTimes(fleet, 5);
        fleet.Cluster.Apply(new ResumeScheduling(SchedulingKind.Rebalance));

        RestartWorkerThreeTimes(fleet, 5);
        fleet.Cluster.CreateCollection("more");

        fleet.Cluster.Worker(5).Shards.Should().BeEmpty();
        fleet.State.GetFinding("worker-unsteady")!.Problem.Should().Be(
            "worker 5 at worker-5:9190 keeps restarting (6 times in a row), so it gets no new replicas until it has run for another 2 min");

        fleet.RunMinutes(10);

        fleet.State.GetFinding("worker-unsteady").Should().BeNull();
        fleet.Cluster.Worker(5).Shards.Should().NotBeEmpty();
    }

    [Fact]
    public void UnstableWorker_StillGetsNewShardsThatWouldOtherwiseLackAReplica()
    {
        var fleet = new Fleet("a a a");
        RestartWorkerThreeTimes(fleet, 3);

        fleet.Cluster.CreateCollection("docs");

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Length == 3);
    }

    [Fact]
    public void RestartsInMaintenanceAndRetriedRegistrations_DoNotMarkAWorkerAsUnstable()
    {
        var fleet = new Fleet("a a a");
        fleet.Cluster.Apply(new SetWorkerMaintenance(1, fleet.Cluster.UnixMs + (30 * Fleet.MinuteMs)));

        RestartWorkerThreeTimes(fleet, 1);

        // Worker 2 sends no heartbeat between these five registrations, so they look like retries.
        Enumerable.Range(0, 5).ToList().ForEach(_ => fleet.Workers.Restart(2));

        fleet.State.GetFinding("worker-unsteady").Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Progress_IsEstimatedFromTheDurationOfCompletedMoves()
    {
        var fleet = new Fleet("a a a a a a").CreateCollection().CreateCollection("more");
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("max_moves", 1)]));
        fleet.Cluster.Apply(new DrainWorker(6));
        RunUntilReplicaCountDropsTo(fleet, 6, remainingReplicas: 0);
        fleet.RunMinutes(2);

        // The earlier drain and the two minutes after it must not affect the estimate.
        fleet.Cluster.Apply(new DrainWorker(1));
        RunUntilReplicaCountDropsTo(fleet, 1, fleet.Cluster.Worker(1).Shards.Count - 5);
        var (estimateMs, startUnixMs) = (MoveProgress.Of(fleet.State).RemainingMs, fleet.Cluster.UnixMs);
        RunUntilReplicaCountDropsTo(fleet, 1, remainingReplicas: 0);

        var actualMs = fleet.Cluster.UnixMs - startUnixMs;
        estimateMs.Should().BeInRange(actualMs * 3 / 4, actualMs * 5 / 4);
    }

    private static void RunUntilReplicaCountDropsTo(Fleet fleet, ulong id, int remainingReplicas)
    {
        for (var step = 0; fleet.Cluster.Worker(id).Shards.Count > remainingReplicas; step++)
        {
            step.Should().BeLessThan(1_000);
            fleet.Workers.RunFor(5_000);
        }
    }

    // The worker runs for 70 s before each restart, which is longer than the down timeout. This checks that running for
    // the length of that timeout is not enough for a worker to count as stable.
    private static void RestartWorkerThreeTimes(Fleet fleet, ulong id)
    {
        for (var i = 0; i < 3; i++)
        {
            fleet.Workers.RunFor(70_000);
            fleet.StartWorkers(id);
        }
    }
}
