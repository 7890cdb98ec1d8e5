using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Tests the health statuses of workers and shards, and the report that counts them.</summary>
public sealed class HealthReportTests
{
    [Fact]
    public void ClusterOfThreeWorkers_HasWarningsButIsNotDegraded()
    {
        var report = HealthReport.Of(new Fleet("a b c").CreateCollection().State);

        report.IsDegraded.Should().BeFalse();
        report.Findings.Select(finding => finding.CheckName).Should().Equal("trust-replicas", "room");
    }

    [Fact]
    public void EmptyCluster_HasAnErrorAndSoIsDegraded() => HealthReport.Of(PlacementSnapshot.Empty).IsDegraded.Should().BeTrue();

    [Fact]
    public void Worker_ThatStopsSendingHeartbeats_GoesThroughEachStatus()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        GetStatuses().Should().Be((WorkerHealth.Up, ReplicaHealth.Live, CopyHealth.Credible, ShardHealth.Full));

        fleet.Workers.FailingToStart.Add(3);
        fleet.Workers.Restart(3);
        GetStatuses().Should().Be((WorkerHealth.Joining, ReplicaHealth.Silent, CopyHealth.Credible, ShardHealth.Reduced));
        fleet.Workers.RunFor(10_000);
        GetStatuses().Should().Be((WorkerHealth.Up, ReplicaHealth.Stopped, CopyHealth.Credible, ShardHealth.Reduced));

        fleet.StopWorkers(3);
        fleet.Workers.RunFor(30_000);
        GetStatuses().Should().Be((WorkerHealth.Silent, ReplicaHealth.Silent, CopyHealth.Credible, ShardHealth.Reduced));
        fleet.StopWorkers(2);
        fleet.Workers.RunFor(30_000);
        GetStatuses().Should().Be((WorkerHealth.Down, ReplicaHealth.Dead, CopyHealth.Credible, ShardHealth.NoMajority));

        fleet.StopWorkers(1);
        fleet.Cluster.Apply(new DeclareDiskLost(3));
        fleet.RunMinutes(1);
        GetStatuses().Should().Be((WorkerHealth.Retired, ReplicaHealth.Dead, CopyHealth.Incomplete, ShardHealth.None));
        fleet.State.GetFinding("shards-no-majority")!.Problem
            .Should().Match("8 shards * have no live replica, so reads and writes fail");

        (WorkerHealth, ReplicaHealth, CopyHealth, ShardHealth) GetStatuses() => (
            HealthOf.Worker(fleet.Cluster.Worker(3)),
            fleet.State.GetReplica(fleet.Cluster.Shard(1), 3).Health,
            fleet.State.GetReplica(fleet.Cluster.Shard(1), 3).Copy,
            ShardTally.Of(fleet.State, fleet.Cluster.Shard(1)).Health);
    }

    [Fact]
    public void Shard_WithOneCompleteOneIncompleteAndOneDeadReplica_HasASingleCopyLeft()
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.StopWorkers(3);
        fleet.RunMinutes(2);
        fleet.Cluster.SetReasons(1, CopyReason.Lacking, 2);

        var report = HealthReport.Of(fleet.State);

        report.UnderReplicatedShardCount.Should().Be(8);
        fleet.State.GetFinding("last-copy")!.Problem.Should().Be("shard 1 has only one complete copy left on a live worker");
        new ShardProblems(fleet.State).Describe(ShardTally.Of(fleet.State, fleet.State.Shards[1]))
            .Should().Equal(
                "only one complete copy is left", "incomplete copy on worker 2", "1 of 3 replicas (dead on worker 3)");
    }

    [Fact]
    public void ManyFailedWorkers_ProduceALimitedNumberOfFindings()
    {
        var fleet = new Fleet(string.Join(' ', Enumerable.Repeat("a", 50)));
        fleet.StopWorkers([.. fleet.State.Workers.Keys]);
        fleet.RunMinutes(1);

        var report = HealthReport.Of(fleet.State);

        // The first 20 workers get one finding each. One more finding covers the other 30.
        report.Findings.Where(finding => finding.CheckName == "worker-down").Sum(finding => finding.Count).Should().Be(50);
        report.Findings.Count(finding => finding.CheckName == "worker-down").Should().Be(21);
    }
}
