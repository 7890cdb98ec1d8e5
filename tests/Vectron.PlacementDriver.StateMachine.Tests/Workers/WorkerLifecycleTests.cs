using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>The worker life cycle: down, forgotten, draining, in maintenance and removed.</summary>
public sealed class WorkerLifecycleTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(4, new ClusterSettings { ShardsPerCollection = 4 });

    [Fact]
    public void MarkDown_WorkerSilentForTheTimeout_IsDownUntilItsNextHeartbeat()
    {
        cluster.MarkDown(2);

        cluster.Worker(2).IsServing.Should().BeFalse();
        cluster.Worker(2).DownSinceUnixMs.Should().Be(cluster.UnixMs);

        cluster.SendHeartbeat(2);

        cluster.Worker(2).IsDown.Should().BeFalse();
        cluster.Worker(2).IsServing.Should().BeTrue();
    }

    [Fact]
    public void MarkDown_HeartbeatArrivedAfterTheLivenessCheck_LeavesTheWorkerUp()
    {
        var silentWorker = new SilentWorker(2, cluster.Worker(2).LastHeartbeatUnixMs);
        cluster.UnixMs += 1;
        cluster.SendHeartbeat(2);
        cluster.UnixMs += 600_000;

        cluster.Apply(new MarkWorkersDown([silentWorker]));

        cluster.Worker(2).IsDown.Should().BeFalse();
    }

    [Fact]
    public void MarkDown_SilentForLessThanTheTimeout_ChangesNothing()
    {
        cluster.UnixMs += 599_999;
        var revision = cluster.Current.Revision;

        cluster.Apply(new MarkWorkersDown([new SilentWorker(2, cluster.Worker(2).LastHeartbeatUnixMs)]));

        cluster.Current.Revision.Should().Be(revision);
    }

    [Fact]
    public void FindDown_AfterALeaderElection_FindsNoWorkerUntilTheTimeoutHasPassed()
    {
        var nowUnixMs = cluster.UnixMs + 10_000_000;

        LivenessCheck.FindDown(cluster.Current, nowUnixMs, nowUnixMs - 599_999).Should().BeEmpty();
        LivenessCheck.FindDown(cluster.Current, nowUnixMs, nowUnixMs - 600_000).Should().HaveCount(4);
    }

    [Fact]
    public void FindDown_DownTimeoutBelowTheUnhealthyTimeout_UsesTheLongerTimeout()
    {
        cluster.Apply(UpdateSettings.ForAll(cluster.Current.Settings with { UnhealthyAfterMs = 60_000, DownAfterMs = 1_000 }));

        LivenessCheck.FindDown(cluster.Current, cluster.UnixMs + 59_999, 0).Should().BeEmpty();
        LivenessCheck.FindDown(cluster.Current, cluster.UnixMs + 60_000, 0).Should().HaveCount(4);
    }

    [Fact]
    public void FindDown_RegisteredWorkerWithoutAHeartbeat_IsFound()
    {
        cluster.Register(5);

        LivenessCheck.FindDown(cluster.Current, cluster.UnixMs + 600_000, 0).Should().Contain(silentWorker => silentWorker.WorkerId == 5);
    }

    [Fact]
    public void Maintenance_SilentWorker_IsUnhealthyButNotDownUntilMaintenanceEnds()
    {
        cluster.CreateCollection("docs");
        var maintenanceEndUnixMs = cluster.UnixMs + 3_600_000;
        cluster.Apply(new SetWorkerMaintenance(2, maintenanceEndUnixMs)).IsAccepted.Should().BeTrue();
        cluster.MarkUnhealthy(2);
        var silentWorker = new SilentWorker(2, cluster.Worker(2).LastHeartbeatUnixMs);

        cluster.Worker(2).Healthy.Should().BeFalse();
        LivenessCheck.FindDown(cluster.Current, maintenanceEndUnixMs - 1, 0).Should().NotContain(silentWorker);
        cluster.UnixMs = maintenanceEndUnixMs - 1;
        cluster.Apply(new MarkWorkersDown([silentWorker]));
        cluster.Worker(2).IsDown.Should().BeFalse();

        LivenessCheck.FindDown(cluster.Current, maintenanceEndUnixMs, 0).Should().Contain(silentWorker);
        cluster.UnixMs = maintenanceEndUnixMs;
        cluster.Apply(new MarkWorkersDown([silentWorker]));
        cluster.Worker(2).IsDown.Should().BeTrue();
        cluster.Worker(2).IsInMaintenance.Should().BeFalse();
    }

    [Fact]
    public void Maintenance_OfAWorkerThatIsDown_ClearsTheDownState()
    {
        cluster.MarkDown(2);

        cluster.Apply(new SetWorkerMaintenance(2, cluster.UnixMs + 1_000));

        cluster.Worker(2).IsDown.Should().BeFalse();
    }

    [Fact]
    public void Maintenance_EndsWithTheFirstHeartbeatAfterItsEndTime()
    {
        cluster.Apply(new SetWorkerMaintenance(2, cluster.UnixMs + 1_000));
        cluster.SendHeartbeat(2);
        cluster.Worker(2).IsInMaintenance.Should().BeTrue("the worker may restart again before the maintenance ends");
        cluster.Register(2);
        cluster.Worker(2).IsInMaintenance.Should().BeTrue();

        cluster.UnixMs += 1_000;
        cluster.SendHeartbeat(2);

        cluster.Worker(2).IsInMaintenance.Should().BeFalse();
    }

    [Theory]
    [InlineData(0, RejectionReason.InvalidArgument)]
    [InlineData(-5, RejectionReason.InvalidArgument)]
    [InlineData(SetWorkerMaintenance.MaxDurationMs + 1, RejectionReason.InvalidArgument)]
    [InlineData(SetWorkerMaintenance.MaxDurationMs, null)]
    [InlineData(1, null)]
    public void Maintenance_EndTime_MustBeInTheFutureAndWithinTheLimit(long durationMs, RejectionReason? expected) =>
        cluster.Apply(new SetWorkerMaintenance(2, cluster.UnixMs + durationMs)).Reason.Should().Be(expected);

    [Fact]
    public void WorkersInMaintenanceOrDraining_GetNoNewReplicasWhileOthersSuffice()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("replication_factor", 1)]));
        cluster.Apply(new SetWorkerMaintenance(2, cluster.UnixMs + 1_000));
        cluster.Apply(new DrainWorker(3));

        cluster.CreateCollection("docs");

        cluster.Worker(2).Shards.Should().BeEmpty();
        cluster.Worker(3).Shards.Should().BeEmpty();
        cluster.Worker(1).Shards.Union(cluster.Worker(4).Shards).Should().HaveCount(4);
    }

    [Fact]
    public void Drain_WorkerWithReplicas_KeepsServingAndIsStillDrainingAfterARestart()
    {
        cluster.CreateCollection("docs");

        cluster.Apply(new DrainWorker(1)).Should().Be(CommandOutcome.Accepted(1));
        cluster.Worker(1).IsServing.Should().BeTrue();
        cluster.Register(1);
        cluster.SendHeartbeat(1);

        cluster.Worker(1).IsDraining.Should().BeTrue();
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue("the command is idempotent");
        cluster.Apply(new UndrainWorker(1)).IsAccepted.Should().BeTrue();
        cluster.Worker(1).IsDraining.Should().BeFalse();
    }

    [Fact]
    public void Drain_WithoutAnEligibleTargetWorker_IsRefusedWithTheReasons()
    {
        cluster.CreateCollection("docs");
        cluster.MarkUnhealthy(4);
        foreach (var id in new ulong[] { 1, 2, 3 })
        {
            cluster.SendHeartbeat(id);
        }

        var unmovableReplicaCount = cluster.Worker(1).Shards.Count(id => cluster.Shard(id).Replicas.All(replica => replica <= 3));
        var outcome = cluster.Apply(new DrainWorker(1));

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.Should().Contain($"replicas have nowhere to go ({unmovableReplicaCount} of {cluster.Worker(1).Shards.Count})")
            .And.Contain("1 silent or down").And.Contain("add a worker");
        cluster.Worker(1).IsDraining.Should().BeFalse();
    }

    [Fact]
    public void Remove_WorkerThatHoldsReplicas_IsRefused()
    {
        cluster.CreateCollection("docs");

        var outcome = cluster.Apply(new RemoveWorker(1));

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.Should().StartWith($"worker '1' still holds {cluster.Worker(1).Shards.Count} replicas").And.Contain("drain it first");
    }

    [Fact]
    public void Remove_WorkerWithoutReplicas_RefusesItsHeartbeatsButReservesItsId()
    {
        cluster.Apply(new RemoveWorker(4)).IsAccepted.Should().BeTrue();

        cluster.Current.Workers.Should().NotContainKey(4);
        var heartbeatOutcome = cluster.SendHeartbeat(4);
        heartbeatOutcome.Reason.Should().Be(RejectionReason.NotFound);
        heartbeatOutcome.Message.Should().Be("worker '4' was removed by an operator: it must register again");
        cluster.Apply(new RemoveWorker(4)).Reason.Should().Be(RejectionReason.NotFound);
        cluster.Register(4).Id.Should().Be(4, "the worker needs its old id to start with its existing data");
        cluster.SendHeartbeat(4).IsAccepted.Should().BeTrue();
        cluster.Current.AbsentWorkers.Should().BeEmpty();
    }

    [Fact]
    public void ForgottenWorker_ThatSendsAHeartbeat_IsFullyRestored()
    {
        cluster.Register(5, "zone-5", "gpu");
        cluster.SendHeartbeat(5);
        cluster.MarkDown(5);
        var lastHeartbeatUnixMs = cluster.Worker(5).LastHeartbeatUnixMs;
        LivenessCheck.FindForgettable(cluster.Current, lastHeartbeatUnixMs + 86_399_999, 0).Should().BeEmpty();
        cluster.UnixMs = lastHeartbeatUnixMs + 86_400_000;

        cluster.Apply(new ForgetWorkers(LivenessCheck.FindForgettable(cluster.Current, cluster.UnixMs, cluster.UnixMs - 30_000)));

        cluster.Current.Workers.Should().NotContainKey(5);
        cluster.Current.AbsentWorkers.Should().ContainKey(5);
        cluster.Apply(new DrainWorker(5)).Reason.Should().Be(RejectionReason.NotFound);
        cluster.SendHeartbeat(5).IsAccepted.Should().BeTrue();
        cluster.Worker(5).Should().BeEquivalentTo(new
        {
            RaftAddress = "worker-5:9191",
            Location = new WorkerLocation("", "zone-5", ""),
            IsServing = true,
            IsDown = false,
        });
        cluster.Worker(5).Capabilities.Should().Equal("gpu");
    }

    [Fact]
    public void Forget_WorkerThatHoldsReplicas_StaysListed()
    {
        cluster.CreateCollection("docs");
        cluster.MarkDown(1);
        cluster.UnixMs += 86_400_000;

        LivenessCheck.FindForgettable(cluster.Current, cluster.UnixMs, 0).Should().BeEmpty();
        cluster.Apply(new ForgetWorkers([new SilentWorker(1, cluster.Worker(1).LastHeartbeatUnixMs)]));

        cluster.Current.Workers.Should().ContainKey(1);
    }

    [Fact]
    public void ForgottenWorkers_DoNotCountTowardsMaxWorkers()
    {
        cluster.Apply(UpdateSettings.ForAll(cluster.Current.Settings with { MaxWorkers = 4 }));
        cluster.Register(5).Reason.Should().Be(RejectionReason.LimitReached);
        cluster.MarkDown(4);
        cluster.UnixMs += 86_400_000;
        cluster.Apply(new ForgetWorkers([new SilentWorker(4, cluster.Worker(4).LastHeartbeatUnixMs)]));

        cluster.Register(5).Id.Should().Be(5);
    }

    [Fact]
    public void WorkerCommands_ForAnUnknownWorker_AreRefusedAsNotFound()
    {
        foreach (var command in new Command[] { new DrainWorker(9), new UndrainWorker(9), new RemoveWorker(9), new DeclareDiskLost(0), new SetWorkerMaintenance(9, 0) })
        {
            cluster.Apply(command).Reason.Should().Be(RejectionReason.NotFound, "{0} refers to an unknown worker", command);
        }
    }

    [Fact]
    public void History_OfAWorker_ListsItsEventsInOrder()
    {
        cluster.MarkDown(2);
        cluster.SendHeartbeat(2);
        cluster.Apply(new DrainWorker(2));

        // A replacement replica "might end up empty" if it is filled from a snapshot that contains no vectors.
        cluster.Current.History.Entries.Where(entry => entry.WorkerId == 2).Select(entry => entry.Text.ToString()).Should().Equal(
            "worker 2 registered: gRPC worker-2:9190, raft worker-2:9191",
            "worker 2 is silent: no heartbeat for 30 s",
            "worker 2 is down: silent for 630 s; its 0 replicas will be replaced, except where the replacement might end up empty",
            "worker 2 is back after 630 s and is no longer down",
            "worker 2 is draining: its 0 replicas will be moved away",
            "the drain of worker 2 is complete: it holds no replicas");
    }

    [Fact]
    public void History_BeyondTheLimit_DropsTheOldestEntries()
    {
        cluster.Apply(UpdateSettings.ForAll(cluster.Current.Settings with { HistoryKept = 2 }));
        cluster.Apply(new DrainWorker(2));
        cluster.Apply(new UndrainWorker(2));

        cluster.Current.History.Count.Should().Be(2);
        cluster.Current.History.Entries.Should().HaveCount(2).And.OnlyContain(entry => entry.WorkerId == 2);
    }
}
