using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class SuspectWorkerTests
{
    private readonly SingleShardFixture fixture = new();

    private TestCluster Cluster => fixture.Cluster;

    [Fact]
    public void Mark_ChangesNothingButTheMark()
    {
        var before = fixture.State;

        Suspect(1);

        Cluster.Worker(1).Should().Be(before.Workers[1] with { Suspected = true });
        (fixture.State with { Workers = before.Workers, Revision = before.Revision, AppliedIndex = before.AppliedIndex }).Should().Be(before);
    }

    [Fact]
    public void Mark_AfterALaterHeartbeat_IsSkipped()
    {
        Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(1, Cluster.Worker(1).LastHeartbeatUnixMs - 1), new SilentWorker(99, 0)])).IsAccepted.Should().BeTrue();

        Cluster.Worker(1).IsSuspect.Should().BeFalse();
    }

    [Fact]
    public void Mark_BelowItsFeatureLevel_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(1, featureLevel: Level4.SuspectWorkers - 1);

        new MarkWorkersSuspect([new SilentWorker(1, cluster.UnixMs)]).CheckFeatureLevel(cluster.Current)!.Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void NextHeartbeat_IsWrittenAndClearsTheSuspicion()
    {
        var heartbeat = TestCluster.Heartbeat(5);
        SteadyHeartbeat.Evaluate(fixture.State, heartbeat, null, Cluster.UnixMs).Should().NotBeNull();
        Suspect(5);

        SteadyHeartbeat.Evaluate(fixture.State, heartbeat, null, Cluster.UnixMs).Should().BeNull();
        Cluster.Apply(heartbeat);

        Cluster.Worker(5).IsSuspect.Should().BeFalse();
    }

    [Fact]
    public void Route_OfASuspectLeader_NamesAnotherReplicaAndReachesWatchers()
    {
        var before = fixture.State;
        fixture.Shard.LeaderId.Should().Be(2);

        Suspect(2);

        fixture.RouteTargets.Should().Equal(1, 3);
        ShardRouter.Find(fixture.State, fixture.State.Collections["docs"], "a").Worker!.Id.Should().Be(1);
        RouteChanges.Find(before, fixture.State, Cluster.Machine.LastChanges!).Should().ContainSingle().Which.After!.Targets.Should().NotContain(worker => worker.Id == 2);
    }

    [Fact]
    public void Route_PrefersReplicasInMaintenanceToSuspectOnes()
    {
        fixture.SetMaintenance(2);

        Suspect(1, 3);

        fixture.RouteTargets.Should().Equal(2);
    }

    [Fact]
    public void Route_PrefersSuspectReplicasToThoseThatMayBeEmpty()
    {
        fixture.LetWorker3MissWrites();

        Suspect(1, 2);

        fixture.RouteTargets.Should().Equal(1, 2);
    }

    [Fact]
    public void Route_WithAllReplicasSuspect_KeepsAllAndRefusesNothing()
    {
        Suspect(1, 2, 3);

        fixture.RouteTargets.Should().Equal(1, 2, 3);
        ShardRouter.Find(fixture.State, fixture.State.Collections["docs"], "a").Worker!.Id.Should().Be(fixture.Shard.LeaderId);
    }

    [Fact]
    public void Route_LeavesOutASuspectSearchOnlyWorkerWhileAReplicaServes()
    {
        Cluster.Register(6, "", WorkerCapability.SearchOnly, WorkerCapability.Backfill);
        Cluster.Apply(TestCluster.Heartbeat(6) with { RunningShards = [1] });
        fixture.RouteTargets.Should().Equal(1, 2, 3, 6);

        Suspect(6);
        fixture.RouteTargets.Should().Equal(1, 2, 3);

        Cluster.MarkUnhealthy(1, 2, 3);
        ShardRouter.FindWorkers(fixture.State, fixture.State.Collections["docs"]).Should().ContainSingle().Which.Id.Should().Be(6);
    }

    [Fact]
    public void Setting_FollowsTheUnhealthyTimeoutUntilItIsSet()
    {
        Set(new SettingValue("unhealthy_after_ms", 90_000)).Should().Be(30_000);
        Set(new SettingValue("suspect_after_ms", 30_000), new SettingValue("unhealthy_after_ms", 6_000)).Should().Be(30_000);
        Set(new SettingValue("unhealthy_after_ms", 9_000)).Should().Be(30_000);
        Set(new SettingValue("suspect_after_ms", 11_000)).Should().Be(11_000);
        Set(new SettingValue("unhealthy_after_ms", 60_000)).Should().Be(11_000, "an explicit value stays, even if it was the default");
        Set(new SettingValue("suspect_after_ms", 0)).Should().Be(20_000, "0 restores the default");
        Set(new SettingValue("suspect_after_ms", 20_000)).Should().Be(20_000);
        Set(new SettingValue("unhealthy_after_ms", 90_000)).Should().Be(30_000, "the shown value changes nothing");

        long Set(params SettingValue[] values)
        {
            Cluster.Apply(new UpdateSettings([.. values])).IsAccepted.Should().BeTrue();
            return fixture.State.Settings.GetSuspectAfterMs();
        }
    }

    private void Suspect(params ulong[] workers) =>
        Cluster.Apply(new MarkWorkersSuspect([.. workers.Select(id => new SilentWorker(id, Cluster.Worker(id).LastHeartbeatUnixMs))])).IsAccepted.Should().BeTrue();
}
