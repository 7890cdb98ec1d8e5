using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>A worker id is tied to one disk: a worker that registers with a different disk gets a new id.</summary>
public sealed class WorkerIdentityTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 2, ReplicationFactor = 1 });

    [Fact]
    public void Register_WithADifferentDisk_RetiresTheOldIdAndAssignsANewId()
    {
        AddWorkerWithReplicas("old");
        var assignmentsJson = cluster.GetAssignmentsJson(1);

        RegisterWithDisk("new").Id.Should().Be(2);

        cluster.Worker(1).Should().BeEquivalentTo(new { IsRetired = true, IsDown = true, Healthy = false, RaftAddress = "worker-1:9191" });
        cluster.Worker(1).Shards.Should().HaveCount(2, "the retired worker's replicas stay listed until they are replaced");
        cluster.GetAssignmentsJson(1).Should().Be(assignmentsJson);
        cluster.Worker(2).RaftAddress.Should().Be("worker-1:9191");
        cluster.SendHeartbeat(1).ShouldBeRejected(
            RejectionReason.NotFound,
            "worker '1' lost its disk or was decommissioned, and its id is retired: "
            + "it must register again to get a new id");
        cluster.SendHeartbeat(2).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Register_WithTheOldDiskAgain_GetsTheOldIdBack()
    {
        AddWorkerWithReplicas("old");
        RegisterWithDisk("new");

        RegisterWithDisk("old").Id.Should().Be(1, "the disk was only unmounted, not lost");

        cluster.Worker(1).Should().BeEquivalentTo(new { IsRetired = false, IsDown = false });
        cluster.Current.AbsentWorkers[2].Worker.IsRetired.Should().BeTrue();
        cluster.SendHeartbeat(1).IsAccepted.Should().BeTrue();
        cluster.SendHeartbeat(2).IsAccepted.Should().BeFalse();
        RegisterWithDisk("new").Id.Should().Be(2);
    }

    [Fact]
    public void Register_WithoutADiskId_KeepsTheWorkerIdAndTheStoredDiskId()
    {
        AddWorkerWithReplicas("old");

        RegisterWithDisk("").Id.Should().Be(1);

        cluster.Worker(1).DataIncarnation.Should().Be("old");
    }

    [Fact]
    public void Register_WithADiskIdForTheFirstTime_KeepsTheWorkerId()
    {
        RegisterWithDisk("");

        RegisterWithDisk("first").Id.Should().Be(1);

        cluster.Worker(1).DataIncarnation.Should().Be("first");
    }

    [Fact]
    public void Register_WithADifferentDiskWhenMaxWorkersIsReached_IsRefusedAndRetiresNoWorker()
    {
        AddWorkerWithReplicas("old");
        cluster.Apply(UpdateSettings.ForAll(cluster.Current.Settings with { MaxWorkers = 1 }));

        RegisterWithDisk("new").Reason.Should().Be(RejectionReason.LimitReached);

        cluster.Worker(1).IsRetired.Should().BeFalse();
    }

    [Fact]
    public void DeclareDiskLost_WorkerWithReplicas_RetiresTheWorkerPermanently()
    {
        AddWorkerWithReplicas("disk");

        cluster.Apply(new DeclareDiskLost(1)).IsAccepted.Should().BeTrue();

        cluster.Worker(1).Should().BeEquivalentTo(new { IsRetired = true, IsDown = true, Healthy = false });
        cluster.SendHeartbeat(1).Reason.Should().Be(RejectionReason.NotFound);
        RegisterWithDisk("disk").Id.Should().Be(2, "once a disk is declared lost, its old worker id is never used again");
        cluster.Apply(new DeclareDiskLost(1)).IsAccepted.Should().BeTrue("the command is idempotent");
        cluster.Apply(new SetWorkerMaintenance(1, cluster.UnixMs + 1)).Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void DeclareDiskLost_WorkerWithoutReplicas_IsRemovedAtOnce()
    {
        RegisterWithDisk("");
        cluster.SendHeartbeat(1);

        cluster.Apply(new DeclareDiskLost(1));

        cluster.Current.Workers.Should().BeEmpty();
        cluster.Current.AbsentWorkers[1].Removed.Should().BeTrue();
        RegisterWithDisk("").Id.Should().Be(2);
    }

    [Fact]
    public void Forget_RetiredWorkerWithoutReplicas_DoesNotWaitForTheTimeout()
    {
        AddWorkerWithReplicas("old");
        RegisterWithDisk("new");
        cluster.SendHeartbeat(2);
        cluster.DeleteCollection("docs");
        cluster.Worker(1).Shards.Should().BeEmpty("the driver removes deleted shards without waiting for a retired worker");

        cluster.Apply(new ForgetWorkers(LivenessCheck.FindForgettable(cluster.Current, cluster.UnixMs + 30_000, 0)));

        cluster.Current.Workers.Keys.Should().Equal(2UL);
    }

    [Fact]
    public void NewWorker_AtARetiredWorkersAddress_GetsTheRetiredWorkersShardsOnlyThroughRepair()
    {
        AddWorkerWithReplicas("old");
        RegisterWithDisk("new");
        cluster.SendHeartbeat(2);
        var context = new PlacementContext(cluster.Current);

        foreach (var shard in cluster.Current.Shards.Values)
        {
            var request = new PlacementRequest(context, cluster.Worker(2), shard, MoveKind.Repair, 1);

            DeciderChain.EvaluateShard(request).Should().Be(Verdict.Yes);
            DeciderChain.FindObjectingDecider(request with { Kind = MoveKind.FillUp, SourceId = 0 })!.Name.Should().Be("former-member");
        }
    }

    private void AddWorkerWithReplicas(string diskId)
    {
        RegisterWithDisk(diskId).Id.Should().Be(1);
        cluster.SendHeartbeat(1);
        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
    }

    private CommandOutcome RegisterWithDisk(string diskId) => cluster.Apply(TestCluster.Registration(1) with { DataIncarnation = diskId });
}
