using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>Tests how placement handles full disks and the disk space that moves need.</summary>
public sealed class DiskTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void WorkerWithAFullDisk_LosesJustEnoughReplicasAndReceivesNoNewOnes()
    {
        var fleet = new Fleet("a a a a a a").CreateCollection().CreateCollection("more");
        fleet.Cluster.Worker(1).Shards.Should().HaveCount(8);

        // Each replica uses 12 % of the disk. With six replicas, disk usage is below the low-water mark. With seven, it
        // reaches the high-water mark.
        fleet.Workers.DiskUsageProvider = (id, replicas) => id == 1 ? 1_000 + (replicas * 12_000) : 10_000;
        fleet.RunMinutes(60);

        fleet.Cluster.Worker(1).Shards.Should().HaveCount(6);
        fleet.Workers.AddedReplicaCount.Should().Be(2);
        fleet.State.GetFinding("worker-disk-full").Should().BeNull();
    }

    [Fact]
    public void FullDisk_WhoseMoveHasLostItsMajority_LosesAnotherReplica()
    {
        // One of the worker's eight replicas has to go.
        var fleet = new Fleet("a a a a a a a a a");
        fleet.CreateCollection().CreateCollection("more").CreateCollection("most");
        fleet.Workers.DiskUsageProvider = (id, replicas) => id == 1 ? 1_000 + (replicas * 11_000) : 10_000;
        fleet.Workers.RunUntil(() => fleet.Shards.Any(shard => shard.Move?.Phase == MovePhase.CatchingUp));
        var stuck = fleet.Shards.Single(shard => shard.IsMoving);

        fleet.StopWorkers([.. stuck.Replicas.Except([1UL, stuck.Move!.TargetId])]);
        fleet.RunMinutes(10);

        fleet.Cluster.Worker(1).Shards.Should().Contain(stuck.Id).And.HaveCount(7);
        fleet.State.GetFinding("worker-disk-full").Should().BeNull();
    }

    [Fact]
    public void FullDisk_WithoutAMoveTarget_IsReportedWithTheReason()
    {
        var fleet = new Fleet("a a a a").CreateCollection();

        fleet.Workers.DiskUsageProvider = (id, _) => id == 1 ? 97_000 : 82_000;
        fleet.RunMinutes(5);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
        var finding = fleet.State.GetFinding("worker-disk-full")!;
        finding.WorkerIds.Should().Equal(1);
        finding.DegradesCluster.Should().BeTrue();

        // The numbers are counts of workers: three already hold the shard, and the fourth has too little disk space.
        finding.Outlook.Should().EndWith("No eligible worker: 3 already hold it, 1 has too little disk space.");
    }

    [Fact]
    public void FullDisk_WhileAnotherWorkerDrains_IsStillReportedAsWaiting()
    {
        var fleet = new Fleet("a b c a b c").CreateCollection();
        fleet.Workers.DiskUsageProvider = (id, _) => id is 1 or 4 ? 90_000 : 10_000;
        fleet.RunMinutes(1);

        fleet.Cluster.Apply(new DrainWorker(2));

        // The outlook of a finding whose move has to wait starts with "Shard N is waiting."
        HealthReport.Of(fleet.State).Findings.Where(finding => finding.CheckName == "worker-disk-full")
            .Should().HaveCount(2).And.OnlyContain(finding => finding.Outlook.StartsWith("Shard ", StringComparison.Ordinal));
    }

    [Fact]
    public void Drain_NeverMovesMoreReplicasThanFitOnTheTargetDisk()
    {
        // Each replica is 20 GiB, and the new worker already uses 30 of its 100 GiB.
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.Workers.ShardLoadProvider = (_, shard) => new ShardLoad(shard, (20L << 30) / 16, 0);
        fleet.Workers.DiskUsageProvider = (id, replicas) => id == 4 ? 30_000 + (replicas * 20_000) : 10_000;
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.AddWorkers("a").RunMinutes(1);
        var maxReplicas = 0;
        fleet.Cluster.OnApplied = _ => maxReplicas = Math.Max(maxReplicas, fleet.Cluster.Worker(4).Shards.Count);

        fleet.ApplyAndGetWarnings(new DrainWorker(1)).Should().ContainMatch("Moves cannot fix this yet: worker 1 * too little disk space.");
        fleet.RunMinutes(20);

        maxReplicas.Should().Be(2);
        fleet.DescribeMoveProgress().Should().Contain("still holds 6 replicas").And.Contain("1 has too little disk space");
    }

    [Fact]
    public void Repair_WithAnEstimatedReplicaSize_IsDelayedButNotBlocked()
    {
        // Other files use most of each disk, so the driver greatly overestimates the size of each replica.
        var fleet = new Fleet("a a a a").CreateCollection();
        fleet.Workers.DiskUsageProvider = (_, _) => 79_000;

        fleet.StopWorkers(1);
        fleet.RunMinutes(30);

        fleet.Cluster.ShouldBeHealthy(fleet.Workers);
    }
}
