using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Tests how long the driver waits for workers that return after an outage or keep restarting.</summary>
public sealed class PatienceTests
{
    [Theory]
    [InlineData(FeatureLevels.ReturningWorkers, false)]
    [InlineData(FeatureLevels.ReturningWorkers - 1, true)]
    public void WorkersThatStartSlightlyLateAfterAnOutage_KeepTheirReplicas(int level, bool losesReplicas)
    {
        var fleet = new Fleet("a a a a a a", level).Create();
        fleet.Stop(1, 2, 3, 4, 5, 6);
        fleet.Run(5);

        fleet.Start(1, 2, 3, 4);
        fleet.Workers.Run(45_000);
        fleet.Start(5, 6);
        fleet.Run(10);

        fleet.Shards.Any(shard => !shard.FormerHosts.IsEmpty).Should().Be(losesReplicas);
    }

    [Fact]
    public void WorkerThatStaysAwayAfterAnOutage_IsReplacedWhenTheAnnouncedWaitEnds()
    {
        var fleet = new Fleet("a a a a").Create();
        fleet.Stop(1, 2, 3, 4);
        fleet.Run(5);

        fleet.Start(1, 2, 3);
        fleet.Workers.Run(20_000);

        fleet.Progress().Should().StartWith("No move can start now.").And.Contain("so worker 4 gets time to return. Repair starts in 40 s.");
        fleet.Workers.Run(35_000);
        fleet.State.MovingShards.Should().BeEmpty();
        fleet.Workers.Run(5_000);
        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void MemberThatFlaps_DoesNotDelayTheRepairOfAReplicaThatWasAlreadyDead()
    {
        var fleet = new Fleet("a a a").Create();
        fleet.Stop(3);
        fleet.Run(2);
        fleet.Stop(2);
        fleet.Run(2);

        fleet.Start(2);
        fleet.Add("a").Workers.Run(15_000);

        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void PausedRepair_IsNotReportedAsUpcoming()
    {
        var fleet = new Fleet("a a a a").Create();
        fleet.Cluster.Do(new PauseScheduling(SchedulingKind.Repair, ""));

        fleet.Stop(1);
        fleet.Workers.Run(40_000);

        fleet.Progress().Should().Contain("Worker 1 is silent. No move starts while an operator has paused repair.").And.NotContain("disk-lost");
    }

    [Fact]
    public void LostDisk_IsReplacedWithoutAGracePeriod()
    {
        var fleet = new Fleet("a a a a").Create();
        fleet.Stop(1, 2, 3, 4);
        fleet.Run(5);
        fleet.Start(1, 2, 3);
        fleet.Workers.Run(20_000);

        fleet.Cluster.Do(new DeclareDiskLost(4)).IsAccepted.Should().BeTrue();

        MovePlanner.Plan(fleet.State).Should().NotBeEmpty();
    }

    [Fact]
    public void SilentWorker_ThatIsDrained_ShowsWhenItsRepairStarts()
    {
        var fleet = new Fleet("a a a a a").Create();
        fleet.Stop(1);
        fleet.Workers.Run(40_000);

        var warnings = fleet.Change(new DrainWorker(1));

        const string WaitMessage = "Worker 1 is silent. Unless it returns, repair starts in 20 s. If it is gone for good, run vectron-pd worker disk-lost 1 to start the repair now.";
        warnings.Should().ContainMatch("*" + WaitMessage);
        fleet.Progress().Should().Contain(WaitMessage);
        fleet.Workers.Run(20_000);
        fleet.State.MovingShards.Should().NotBeEmpty();
    }

    [Fact]
    public void WorkerThatKeepsRestarting_GetsNoReplicasUntilItIsStable()
    {
        var fleet = new Fleet("a a a a").Create();
        fleet.Cluster.Do(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.Add("a");
        RestartOften(fleet, 5);
        fleet.Cluster.Do(new ResumeScheduling(SchedulingKind.Rebalance));

        RestartOften(fleet, 5);
        fleet.Cluster.Create("more");

        fleet.Cluster.Worker(5).Shards.Should().BeEmpty();
        fleet.State.FindingOf("worker-unsteady")!.Problem.Should().Be(
            "worker 5 at worker-5:9191 keeps restarting (6 times in a row), so it gets no new replicas until it has run for another 2 min");

        fleet.Run(10);

        fleet.State.FindingOf("worker-unsteady").Should().BeNull();
        fleet.Cluster.Worker(5).Shards.Should().NotBeEmpty();
    }

    [Fact]
    public void UnsteadyWorker_StillGetsNewShardsThatWouldOtherwiseLackAReplica()
    {
        var fleet = new Fleet("a a a");
        RestartOften(fleet, 3);

        fleet.Cluster.Create("docs");

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Length == 3);
    }

    [Fact]
    public void RestartsInMaintenanceAndRetriedRegistrations_DoNotMakeAWorkerUnsteady()
    {
        var fleet = new Fleet("a a a");
        fleet.Cluster.Do(new SetWorkerMaintenance(1, fleet.Cluster.UnixMs + (30 * Fleet.Minute)));

        RestartOften(fleet, 1);
        Enumerable.Range(0, 5).ToList().ForEach(_ => fleet.Workers.Restart(2));

        fleet.State.FindingOf("worker-unsteady").Should().BeNull();
    }

    [Fact]
    public void Progress_IsEstimatedFromTheDurationOfCompletedMoves()
    {
        var fleet = new Fleet("a a a a a a").Create().Create("more");
        fleet.Cluster.Do(new UpdateSettings([new SettingValue("max_moves", 1)]));
        fleet.Cluster.Do(new DrainWorker(6));
        RunUntilReplicasLeft(fleet, 6, left: 0);
        fleet.Run(2);

        // The earlier drain and the pause after it must not affect the estimate.
        fleet.Cluster.Do(new DrainWorker(1));
        RunUntilReplicasLeft(fleet, 1, fleet.Cluster.Worker(1).Shards.Count - 2);
        var (estimateMs, from) = (MoveProgress.Of(fleet.State).MsLeft, fleet.Cluster.UnixMs);
        RunUntilReplicasLeft(fleet, 1, left: 0);

        var actualMs = fleet.Cluster.UnixMs - from;
        estimateMs.Should().BeInRange(actualMs * 3 / 4, actualMs * 5 / 4);
    }

    private static void RunUntilReplicasLeft(Fleet fleet, ulong id, int left)
    {
        for (var step = 0; fleet.Cluster.Worker(id).Shards.Count > left; step++)
        {
            step.Should().BeLessThan(1_000);
            fleet.Workers.Run(5_000);
        }
    }

    // The worker stays up for longer than the down timeout between restarts, so a fixed waiting time would expire
    // before the next restart.
    private static void RestartOften(Fleet fleet, ulong id)
    {
        for (var i = 0; i < 3; i++)
        {
            fleet.Workers.Run(70_000);
            fleet.Start(id);
        }
    }
}
