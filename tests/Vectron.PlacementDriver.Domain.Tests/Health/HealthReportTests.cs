using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Tests the health statuses of workers and shards, and the report that counts them.</summary>
public sealed class HealthReportTests
{
    [Fact]
    public void ClusterOfThreeWorkers_IsHealthyWithAWarning()
    {
        var report = HealthReport.Of(new Fleet("a b c").Create().State);

        report.IsDegraded.Should().BeFalse();
        report.Findings.Select(finding => finding.Check).Should().Equal("trust-replicas", "room");
    }

    [Fact]
    public void EmptyCluster_IsNotDegraded() => HealthReport.Of(PlacementSnapshot.Empty).IsDegraded.Should().BeFalse();

    [Fact]
    public void Worker_ThatStopsSendingHeartbeats_GoesThroughEachStatus()
    {
        var fleet = new Fleet("a a a").Create();
        Observe().Should().Be((WorkerHealth.Up, ReplicaHealth.Live, CopyHealth.Complete, ShardHealth.Full));

        fleet.Workers.FailingToStart.Add(3);
        fleet.Workers.Restart(3);
        Observe().Should().Be((WorkerHealth.Joining, ReplicaHealth.Silent, CopyHealth.Complete, ShardHealth.Reduced));
        fleet.Workers.Run(10_000);
        Observe().Should().Be((WorkerHealth.Up, ReplicaHealth.Stopped, CopyHealth.Complete, ShardHealth.Reduced));

        fleet.Stop(3);
        fleet.Workers.Run(30_000);
        Observe().Should().Be((WorkerHealth.Silent, ReplicaHealth.Silent, CopyHealth.Complete, ShardHealth.Reduced));
        fleet.Stop(2);
        fleet.Workers.Run(30_000);
        Observe().Should().Be((WorkerHealth.Down, ReplicaHealth.Dead, CopyHealth.Complete, ShardHealth.NoMajority));

        fleet.Stop(1);
        fleet.Cluster.Do(new DeclareDiskLost(3));
        fleet.Run(1);
        Observe().Should().Be((WorkerHealth.Retired, ReplicaHealth.Dead, CopyHealth.Incomplete, ShardHealth.None));
        HealthReport.Of(fleet.State).Findings[0].Problem.Should().Match("8 shards * have no live majority, so writes fail");

        (WorkerHealth, ReplicaHealth, CopyHealth, ShardHealth) Observe() => (
            HealthOf.Worker(fleet.Cluster.Worker(3)),
            HealthOf.Replica(fleet.State, fleet.Cluster.Shard(1), 3),
            HealthOf.Copy(fleet.State, fleet.Cluster.Shard(1), 3),
            ShardTally.Of(fleet.State, fleet.Cluster.Shard(1)).Health);
    }

    [Fact]
    public void Shard_WithOneCompleteOneIncompleteAndOneDeadReplica_HasASingleCopyLeft()
    {
        var fleet = new Fleet("a a a").Create();
        fleet.Stop(3);
        fleet.Run(2);
        fleet.Cluster.Put(fleet.Cluster.Shard(1).WithMark(2, isMarked: true));

        var report = HealthReport.Of(fleet.State);

        report.UnderReplicatedShards.Should().Be(8);
        fleet.State.FindingOf("last-copy")!.Problem.Should().Be("shard 1 has only one complete copy left on a live worker");
        report.ProblemsOf(1).Should().Equal("only one complete copy is left", "incomplete copy on worker 2", "1 of 3 replicas (dead on worker 3)");
    }

    [Fact]
    public void ManyFailedWorkers_AreGroupedIntoAFewFindings()
    {
        var fleet = new Fleet(string.Join(' ', Enumerable.Repeat("a", 50)));
        fleet.Stop([.. fleet.State.Workers.Keys]);
        fleet.Run(1);

        var report = HealthReport.Of(fleet.State);

        report.CountViolations("worker-down").Should().Be(50);
        report.Findings.Count(finding => finding.Check == "worker-down").Should().Be(21);
    }

    [Fact]
    public void Checks_AreAllInTheManual()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "Vectron.PlacementDriver.sln")))
        {
            root = root.Parent!;
        }

        var manual = File.ReadAllText(Path.Combine(root.FullName, "docs", "health.md"));

        HealthReport.Checks.Should().AllSatisfy(check => manual.Should().Contain($"`{check}`"));
    }
}
