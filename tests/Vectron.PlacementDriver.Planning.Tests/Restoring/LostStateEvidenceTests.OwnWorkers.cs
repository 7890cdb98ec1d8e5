using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Planning.Tests.Restoring;

/// <content>What a late skip means for the cluster's own workers.</content>
public sealed partial class LostStateEvidenceTests
{
    private const int Narrowed = Level11.KnownWorkersStay;
    private const ulong OwnShard = 1;
    private const ulong LostShard = 2;

    private static readonly ulong[] KnownWorkers = [1, 2, 3];

    [Theory]
    [InlineData(Narrowed, false, true)]
    [InlineData(Narrowed, true, true)]
    [InlineData(Narrowed - 1, false, false)]
    [InlineData(Narrowed - 1, true, false)]
    public void KnownWorkers_AfterAResetToOlderData_StayInTheRoutes(int level, bool laterWorkersAreFirst, bool stay)
    {
        StartFirstDay(level);
        if (!laterWorkersAreFirst)
        {
            Array.ForEach(KnownWorkers, id => cluster.Apply(Running(id, OwnShard, LostShard)));
        }

        SkipLate();
        for (var round = 0; round < 10; round++)
        {
            PassHeartbeatInterval();
            foreach (var heartbeat in KnownWorkers.Select(id => Running(id, OwnShard, LostShard)))
            {
                cluster.Apply(heartbeat).IsAccepted.Should().Be(stay);
                cluster.ExplainLostShard(heartbeat).Should().Contain($"runs shard {LostShard}");
            }
        }

        (cluster.Current.Freeze is null).Should().Be(laterWorkersAreFirst);
        cluster.Current.Workers.Values.Should().OnlyContain(worker => worker.IsServing == stay);
        var route = ShardRouter.Find(cluster.Current, cluster.Current.Collections["docs"], "a");
        (route.Worker is not null).Should().Be(stay);
        Loss!.Severity.Should().Be(Severity.Error);
        HealthReport.Of(cluster.Current).Findings.Should().NotContain(finding => finding.CheckName == "worker-disk");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WorkerThatJoinedAfterTheSkip_WithASkippedShard_IsToldToMountTheRightDisk(bool isSkipLate)
    {
        cluster = isSkipLate ? TestCluster.WithOneShard() : TestCluster.WithWorkers(0);
        cluster.Apply(Running(7, LostShard));
        cluster.Apply(Running(8, LostShard));
        cluster.UnixMs += 1_000;
        var workerId = StartWorker(9);
        cluster.CreateCollection("later").IsAccepted.Should().BeTrue();

        cluster.Apply(Running(workerId, LostShard)).IsAccepted.Should().BeTrue();

        Loss.Should().NotBeNull();
        HealthReport.Of(cluster.Current).Findings.Should().ContainSingle(finding => finding.CheckName == "worker-disk")
            .Which.Advice.Should().Contain("mount the right one");
    }

    [Fact]
    public void KnownBasicWorker_WithALostShard_IsRecordedButGetsNoList()
    {
        cluster = TestCluster.WithOneShard();
        SkipLate();

        cluster.SendHeartbeat(1, (OwnShard, 1), (LostShard, 1)).IsAccepted.Should().BeTrue();

        cluster.Worker(1).AreAssignmentsWithheld.Should().BeTrue();
    }

    [Fact]
    public void KnownSearchOnlyWorker_WithALostShard_StaysAlive()
    {
        StartFirstDay(Narrowed);
        var heartbeat = Running(cluster.Register(4, "", WorkerCapability.SearchOnly).Id, OwnShard, LostShard);
        SkipLate();

        for (var round = 0; round < 2; round++)
        {
            PassHeartbeatInterval();
            cluster.Apply(heartbeat).IsAccepted.Should().BeTrue();
        }

        cluster.ExplainLostShard(heartbeat).Should().NotBeNull();
    }

    [Theory]
    [InlineData(Narrowed)]
    [InlineData(Narrowed - 1)]
    public void OldWorker_WithNoShardOfThisCluster_DoesNotReviveTheOwnerOfItsId(int level)
    {
        StartFirstDay(level);
        SkipLate();
        cluster.MarkUnhealthy(1);
        var owner = cluster.Worker(1);

        cluster.Apply(Running(1, LostShard)).IsAccepted.Should().BeFalse();

        cluster.Worker(1).Should().Be(owner);
    }

    [Theory]
    [InlineData(Narrowed)]
    [InlineData(Narrowed - 1)]
    public void OldWorker_WhoseShardIdsCoincide_DoesNotDisturbTheLiveOwnerOfItsId(int level)
    {
        StartFirstDay(level);
        SkipLate();
        cluster.Apply(Running(1, OwnShard, LostShard));

        for (var round = 0; round < 10; round++)
        {
            PassHeartbeatInterval();
            cluster.Apply(Running(1, OwnShard)).IsAccepted.Should().BeTrue();
            var owner = cluster.Worker(1);

            cluster.Apply(Running(1, OwnShard, LostShard)).IsAccepted.Should().BeFalse();

            cluster.Worker(1).Should().Be(owner);
            owner.AreAssignmentsWithheld.Should().BeFalse();
        }
    }

    [Fact]
    public void OldWorker_WhoseShardIdsCoincide_DoesNotReviveAnOwnerThatOutlivedTheSkip()
    {
        StartFirstDay(Narrowed);
        SkipLate();
        cluster.UnixMs += 61_000;
        cluster.Apply(Running(1, OwnShard));
        cluster.MarkUnhealthy(1);

        cluster.Apply(Running(1, OwnShard, LostShard)).IsAccepted.Should().BeFalse();

        cluster.Worker(1).Healthy.Should().BeFalse();
    }

    [Fact]
    public void KnownWorker_WhoseHeartbeatFromBeforeTheLostShardArrivesLate_IsNotCalledSilent()
    {
        StartFirstDay(Narrowed);
        SkipLate();
        PassHeartbeatInterval();
        cluster.Apply(Running(1, OwnShard));

        for (var round = 0; round < 10; round++)
        {
            PassHeartbeatInterval();
            cluster.Worker(1).IsServing.Should().BeTrue();
            cluster.Apply(Running(1, OwnShard, LostShard));
        }

        cluster.Worker(1).LastHeartbeatUnixMs.Should().Be(cluster.UnixMs);
    }

    [Theory]
    [InlineData(Narrowed)]
    [InlineData(Narrowed - 1)]
    public void OwnWorkers_RefusedUnderOtherAddresses_AreNoReasonToEmptyTheNodes(int level)
    {
        StartFirstDay(level);

        Call("disk7 disk8 disk9");

        Loss!.Severity.Should().Be(Severity.Error);
        Loss.Advice.Should().Match("first compare*Raft addresses*disasters.md*before you use the collection 'docs'");

        Wait(cluster.Current.Settings.UnhealthyAfterMs);
        RegisterUsedDisk(1).Id.Should().Be(1);

        Loss!.Severity.Should().Be(Severity.Warning);
        Loss.Advice.Should().Match("if*own workers*nothing is lost*disasters.md*before you use the collection 'docs'");
        (Loss.Problem + Loss.Advice).Should().NotContainAny("foreign vectors", "empty the nodes");

        cluster.DeleteCollection("docs");
        Loss!.Advice.Should().EndWith("Otherwise, read docs/reference/disasters.md#a-lost-state");

        Wait(TimeSpan.MillisecondsPerDay);
        Loss.Should().BeNull();
    }

    [Fact]
    public void RefusedDisks_AfterAnOldWorkerHasReportedAgain_KeepTheFullAdvice()
    {
        StartFirstDay(Narrowed);

        Call("disk7 disk8 runs9");

        Loss!.Problem.Should().Contain("The collection 'docs' may hold foreign vectors");
    }

    private static RecordHeartbeat Running(ulong workerId, params ulong[] shardIds) =>
        TestCluster.Heartbeat(workerId) with
        {
            RunningShards = [.. shardIds],
            Leaders = [.. shardIds.Select(id => new ShardLeaderReport(id, 1))],
        };

    private void StartFirstDay(int level)
    {
        cluster = TestCluster.WithOneShard(featureLevel: level);
        cluster.ReportLeaders();
    }

    private void SkipLate()
    {
        cluster.Apply(Running(7, LostShard));
        cluster.Apply(Running(8, LostShard));
        cluster.Current.LostStateSigns!.LateSkipUnixMs.Should().NotBeNull();
    }

    // Marks the workers that the leader would find overdue.
    private void PassHeartbeatInterval()
    {
        cluster.UnixMs += 5 * TimeSpan.MillisecondsPerSecond;
        if (LivenessCheck.FindSuspect(cluster.Current, cluster.UnixMs, 0) is { IsEmpty: false } suspects)
        {
            cluster.Apply(new MarkWorkersSuspect(suspects));
        }

        if (LivenessCheck.FindSilent(cluster.Current, cluster.UnixMs, 0) is { IsEmpty: false } silent)
        {
            cluster.Apply(new MarkWorkersUnhealthy(silent));
        }
    }
}
