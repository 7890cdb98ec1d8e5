using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Tests how placement handles full disks and the disk space that moves need.</summary>
public sealed class DiskTests
{
    [Fact]
    public void FullWorker_MovesOutJustEnoughReplicasAndIsNotRefilled()
    {
        var fleet = new Fleet("a a a a a a").Create().Create("more");
        fleet.Cluster.Worker(1).Shards.Should().HaveCount(8);

        // Each replica takes 12 %, so six are below the low-water mark and seven reach the high-water mark.
        fleet.Workers.DiskOf = (id, replicas) => id == 1 ? 1_000 + (replicas * 12_000) : 10_000;
        fleet.Run(60);

        fleet.Cluster.Worker(1).Shards.Should().HaveCount(6);
        fleet.Workers.Added.Should().Be(2);
        fleet.State.FindingOf("worker-disk-full").Should().BeNull();
    }

    [Fact]
    public void FullWorker_WithoutATarget_IsReportedWithTheReason()
    {
        var fleet = new Fleet("a a a a").Create();

        fleet.Workers.DiskOf = (id, _) => id == 1 ? 97_000 : 82_000;
        fleet.Run(5);

        fleet.Workers.Added.Should().Be(0);
        var finding = fleet.State.FindingOf("worker-disk-full")!;
        finding.WorkerIds.Should().Equal(1);
        finding.Degrades.Should().BeTrue();
        finding.Outlook.Should().EndWith("No eligible worker: 3 already hold it, 1 has too little disk space.");
    }

    [Fact]
    public void FullWorker_OutlookIgnoresTheMovesOfAnotherWorkersDrain()
    {
        var fleet = new Fleet("a b c a b c").Create();
        fleet.Workers.DiskOf = (id, _) => id is 1 or 4 ? 90_000 : 10_000;
        fleet.Run(1);

        fleet.Cluster.Do(new DrainWorker(2));

        HealthReport.Of(fleet.State).Findings.Where(finding => finding.Check == "worker-disk-full")
            .Should().HaveCount(2).And.OnlyContain(finding => finding.Outlook.StartsWith("Shard ", StringComparison.Ordinal));
    }

    [Fact]
    public void Drain_NeverSendsMoreThanFitsOnTheTarget()
    {
        // Each replica is 20 GiB, and the new worker already uses 30 of its 100 GiB.
        var fleet = new Fleet("a a a").Create();
        fleet.Workers.LoadOf = (_, shard) => new ShardLoad(shard, (20L << 30) / 16, 0);
        fleet.Workers.DiskOf = (id, replicas) => id == 4 ? 30_000 + (replicas * 20_000) : 10_000;
        fleet.Cluster.Do(new PauseScheduling(SchedulingKind.Rebalance, ""));
        fleet.Add("a").Run(1);
        var maxReplicas = 0;
        fleet.Cluster.Applied = _ => maxReplicas = Math.Max(maxReplicas, fleet.Cluster.Worker(4).Shards.Count);

        fleet.Change(new DrainWorker(1)).Should().ContainMatch("Moves cannot fix this yet: worker 1 * too little disk space.");
        fleet.Run(20);

        maxReplicas.Should().Be(2);
        fleet.Progress().Should().Contain("still holds 6 replicas").And.Contain("1 has too little disk space");
    }

    [Fact]
    public void Repair_WithAnEstimatedReplicaSize_IsDelayedButNotBlocked()
    {
        // Other files use most of each disk, so every replica looks huge.
        var fleet = new Fleet("a a a a").Create();
        fleet.Workers.DiskOf = (_, _) => 79_000;

        fleet.Stop(1);
        fleet.Run(30);

        fleet.Cluster.ShouldBeHealthy(fleet.Workers);
    }
}
