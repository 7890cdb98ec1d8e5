using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Freezing;

/// <summary>A single caller cannot freeze the cluster, and an unconfirmed worker cannot take over a shard.</summary>
public sealed class ConfirmedFreezeTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void Heartbeat_FromAnUnassignedId_IsRefusedAndOnlyReservesTheId()
    {
        var list = cluster.ListJson(1);

        var outcome = cluster.Do(TestCluster.Heartbeat(4) with { RunningShards = [1, 77] });

        outcome.Reason.Should().Be(RejectionReason.NotFound);
        cluster.Current.Freeze.Should().BeNull();
        cluster.ListJson(1).Should().Be(list);
        cluster.Create("other").IsAccepted.Should().BeTrue();
        cluster.Register(9).Id.Should().Be(5, "an unknown caller already uses id 4");
    }

    [Fact]
    public void Heartbeats_FromManyUnassignedIds_AreRememberedUpToALimit()
    {
        for (var id = 1_000ul; id < 3_000; id++)
        {
            cluster.Do(TestCluster.Heartbeat(id));
        }

        cluster.Current.StrangerIds!.Value.Should().HaveCount(1_000);
    }

    [Fact]
    public void NewerState_ReportedByOneWorker_WithholdsOnlyThatWorkersList()
    {
        cluster.Do(NewerEpochHeartbeat(1)).IsAccepted.Should().BeTrue();

        cluster.Current.Freeze.Should().BeNull();
        cluster.ListJson(1).Should().Be("[]");
        cluster.ListJson(2).Should().NotBe("[]");

        cluster.Beat(1);
        cluster.ListJson(1).Should().NotBe("[]", "the worker no longer reports a newer state");
    }

    [Fact]
    public void NewerState_ReportedByTwoWorkers_FreezesTheClusterAndNamesTheSecondWorker()
    {
        cluster.Do(NewerEpochHeartbeat(1));
        cluster.Do(NewerEpochHeartbeat(3));

        cluster.Current.Freeze!.Reason.ToString().Should().Contain("mentions shard epoch 2").And.Contain("Worker 3 is at worker-3:9191");
        cluster.ListJson(2).Should().Be("[]");
    }

    [Fact]
    public void NewerState_ReportedByTheOnlyWorker_FreezesTheCluster()
    {
        var singleWorker = TestCluster.WithOneShard(workers: 1);

        singleWorker.Do(NewerEpochHeartbeat(1));

        singleWorker.Current.Freeze.Should().NotBeNull();
    }

    [Fact]
    public void Drain_WhileFrozen_IsRefusedBecauseOfTheFreeze()
    {
        cluster.Do(new DeclareRestore("night backup"));

        cluster.Do(new DrainWorker(1)).Message.ToString().Should()
            .Be("worker '1' cannot be drained while the cluster is frozen: it was restored from a backup: night backup");
    }

    [Fact]
    public void LeaveFreeze_WhileANonMemberClaimsAShard_NeedsForceAndKeepsTheReplicas()
    {
        var fourWorkers = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkers.Create("docs");
        fourWorkers.ReportLeaders();
        fourWorkers.Do(new DeclareRestore("night backup"));
        fourWorkers.Do(MembershipHeartbeat(1, change: 3, 1, 2, 3));
        fourWorkers.Do(MembershipHeartbeat(4, change: 900, 4));

        var refusal = fourWorkers.Do(new LeaveFreeze(Force: false));
        fourWorkers.Do(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();

        refusal.Message.ToString().Should().Contain("not one of their replicas, starting with shard 1 and worker 4");
        fourWorkers.Shard(1).Replicas.Should().Equal(1, 2, 3);
        fourWorkers.Shard(1).ClaimedById.Should().BeNull();
    }

    [Fact]
    public void LeaveFreeze_WhenAReplicaConfirmsTheNewLeader_AdoptsItsMembers()
    {
        var fourWorkers = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkers.Create("docs");
        fourWorkers.ReportLeaders();
        fourWorkers.Do(new DeclareRestore("night backup"));
        fourWorkers.Beat(2, (1, 4));
        fourWorkers.Do(MembershipHeartbeat(4, change: 900, 4, 2, 3));

        fourWorkers.Do(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());

        fourWorkers.Shard(1).Replicas.Should().BeEquivalentTo([2ul, 3ul, 4ul]);
    }

    [Fact]
    public void LeaveFreeze_WhenAKnownLeaderListsTheClaimingWorker_AdoptsItsMembers()
    {
        var fourWorkers = TestCluster.WithWorkers(4, new() { ShardsPerCollection = 1 });
        fourWorkers.Create("docs");
        fourWorkers.ReportLeaders();
        fourWorkers.Do(new DeclareRestore("night backup"));
        fourWorkers.Do(MembershipHeartbeat(4, change: 900, 4, 1, 2));
        fourWorkers.Do(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();

        fourWorkers.Do(MembershipHeartbeat(1, change: 900, 4, 1, 2));

        fourWorkers.Do(new LeaveFreeze(Force: false)).Should().Be(CommandOutcome.Accepted());
        fourWorkers.Shard(1).Replicas.Should().BeEquivalentTo([1ul, 2ul, 4ul]);
    }

    private static RecordHeartbeat NewerEpochHeartbeat(ulong worker) =>
        TestCluster.Heartbeat(worker) with { Progress = [new ShardProgressReport(1, 1, 2)] };

    private static RecordHeartbeat MembershipHeartbeat(ulong worker, ulong change, params ulong[] members) =>
        TestCluster.Heartbeat(worker) with { RunningShards = [1], Memberships = [new ShardMembershipReport(1, change, [.. members])] };
}
