using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Freezing;

/// <summary>
/// Tests that one worker's report needs confirmation from another worker before it freezes the cluster or lets a
/// non-member take over a shard.
/// </summary>
public sealed class FreezeConfirmationTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void Heartbeat_FromAnUnassignedId_IsRefusedAndOnlyReservesTheId()
    {
        var assignmentsBefore = cluster.GetAssignmentsJson(1);

        var outcome = cluster.Apply(TestCluster.Heartbeat(4) with { RunningShards = [1, 77] });

        outcome.Reason.Should().Be(RejectionReason.NotFound);
        cluster.Current.Freeze.Should().BeNull();
        cluster.GetAssignmentsJson(1).Should().Be(assignmentsBefore);
        cluster.CreateCollection("other").IsAccepted.Should().BeTrue();
        cluster.Register(9).Id.Should().Be(5, "id 4 was reserved when the unknown worker sent its heartbeat");
    }

    [Fact]
    public void Heartbeats_FromManyUnassignedIds_ReserveOnlyALimitedNumberOfIds()
    {
        for (var id = 1_000ul; id < 3_000; id++)
        {
            cluster.Apply(TestCluster.Heartbeat(id));
        }

        cluster.Current.ReservedWorkerIds!.Value.Should().HaveCount(1_000);
    }

    [Fact]
    public void NewerState_ReportedByOneWorker_WithholdsOnlyThatWorkersAssignments()
    {
        cluster.Apply(CreateNewerEpochHeartbeat(1)).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
        cluster.GetAssignmentsJson(1).Should().Be("[]");
        cluster.GetAssignmentsJson(2).Should().NotBe("[]");

        cluster.SendHeartbeat(1);
        cluster.GetAssignmentsJson(1).Should().NotBe("[]", "the worker no longer reports a newer state");
    }

    [Fact]
    public void NewerState_ReportedByTwoWorkers_FreezesTheClusterAndNamesTheSecondWorker()
    {
        cluster.Apply(CreateNewerEpochHeartbeat(1));
        cluster.Apply(CreateNewerEpochHeartbeat(3));

        cluster.Current.Freeze!.Reason.ToString().Should().Contain("mentions shard epoch 2").And.Contain("Worker 3 is at worker-3:9191");
        cluster.GetAssignmentsJson(2).Should().Be("[]");
    }

    [Fact]
    public void NewerState_ReportedByTheOnlyWorker_FreezesTheCluster()
    {
        var singleWorkerCluster = TestCluster.WithOneShard(workerCount: 1);

        singleWorkerCluster.Apply(CreateNewerEpochHeartbeat(1));

        singleWorkerCluster.Current.Freeze.Should().NotBeNull();
    }

    [Fact]
    public void Drain_WhileFrozen_IsRefusedBecauseOfTheFreeze()
    {
        cluster.Apply(new DeclareRestore("night backup"));

        cluster.Apply(new DrainWorker(1)).Message.ToString().Should()
            .Be("worker '1' cannot be drained while the cluster is frozen: "
                + "an operator declared the freeze: night backup");
    }

    [Fact]
    public void LeaveFreeze_WhileANonMemberClaimsToLeadAShard_NeedsForceAndKeepsTheReplicas()
    {
        var fourWorkerCluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkerCluster.CreateCollection("docs");
        fourWorkerCluster.ReportLeaders();
        fourWorkerCluster.Apply(new DeclareRestore("night backup"));
        fourWorkerCluster.Apply(CreateMembershipHeartbeat(1, configChangeId: 3, 1, 2, 3));
        fourWorkerCluster.Apply(CreateMembershipHeartbeat(4, configChangeId: 900, 4));

        var refusal = fourWorkerCluster.Apply(new LeaveFreeze(Force: false));
        fourWorkerCluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();

        // The refusal says that some shards have an unconfirmed leader that is not a replica. It names the first case.
        refusal.Message.ToString().Should().Contain("not one of their replicas, starting with shard 1 and worker 4");
        fourWorkerCluster.Shard(1).Replicas.Should().Equal(1, 2, 3);
        fourWorkerCluster.Shard(1).ClaimedById.Should().BeNull();
    }

    [Fact]
    public void LeaveFreeze_WhenAReplicaConfirmsTheNewLeader_AdoptsTheReportedMembers()
    {
        var fourWorkerCluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkerCluster.CreateCollection("docs");
        fourWorkerCluster.ReportLeaders();
        fourWorkerCluster.Apply(new DeclareRestore("night backup"));
        fourWorkerCluster.SendHeartbeat(2, (1, 4));
        fourWorkerCluster.Apply(CreateMembershipHeartbeat(4, configChangeId: 900, 4, 2, 3));

        fourWorkerCluster.Apply(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        fourWorkerCluster.Shard(1).Replicas.Should().BeEquivalentTo([2ul, 3ul, 4ul]);
    }

    [Fact]
    public void LeaveFreeze_WhenAKnownLeaderListsTheNewMember_AdoptsTheReportedMembers()
    {
        var fourWorkerCluster = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkerCluster.CreateCollection("docs");
        fourWorkerCluster.ReportLeaders();
        fourWorkerCluster.Apply(new DeclareRestore("night backup"));
        fourWorkerCluster.Apply(CreateMembershipHeartbeat(4, configChangeId: 900, 4, 1, 2));
        fourWorkerCluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();

        fourWorkerCluster.Apply(CreateMembershipHeartbeat(1, configChangeId: 900, 4, 1, 2));

        fourWorkerCluster.Apply(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());
        fourWorkerCluster.Shard(1).Replicas.Should().BeEquivalentTo([1ul, 2ul, 4ul]);
    }

    private static RecordHeartbeat CreateNewerEpochHeartbeat(ulong worker) =>
        TestCluster.Heartbeat(worker) with { Progress = [new ShardProgressReport(1, 1, 2)] };

    private static RecordHeartbeat CreateMembershipHeartbeat(ulong worker, ulong configChangeId, params ulong[] members) =>
        TestCluster.Heartbeat(worker) with { RunningShards = [1], Memberships = [new ShardMembershipReport(1, configChangeId, [.. members])] };
}
