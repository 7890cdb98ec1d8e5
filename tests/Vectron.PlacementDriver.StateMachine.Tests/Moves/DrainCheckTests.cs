using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A drain that could never finish is refused, so that the operator does not wait in vain.</summary>
public sealed class DrainCheckTests
{
    private static readonly ClusterSettings SingleShardSettings = MoveTestCluster.Settings with { ShardsPerCollection = 1 };

    [Fact]
    public void Drain_WhenTheOnlyPossibleTargetIsAFormerMember_IsRefused()
    {
        var (cluster, workers) = MoveTestCluster.Create(4, SingleShardSettings);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        workers.RunFor(600_000);
        cluster.Shard(1).Replicas.Should().BeEquivalentTo([2UL, 3UL, 4UL]);
        cluster.Apply(new UndrainWorker(1)).IsAccepted.Should().BeTrue();

        // The message counts the workers that are ruled out as targets. Here that is one former member, worker 1.
        AssertDrainIsRefused(cluster, 2).Should().Contain("1 former members");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Drain_WhileTheRulesAllowNoOtherWorker_IsRefused()
    {
        var (cluster, workers) = MoveTestCluster.Create(5, SingleShardSettings);
        for (var number = 6; number <= 8; number++)
        {
            cluster.Register(number, "", "gpu");
        }

        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement(["gpu"], [], []), Forced: false))
            .IsAccepted.Should().BeTrue();
        workers.RunFor(3_600_000);
        cluster.Shard(1).Replicas.Should().BeEquivalentTo([6UL, 7UL, 8UL]);

        AssertDrainIsRefused(cluster, 6).Should().Contain("2 excluded by the collection's rules");
    }

    [Fact]
    public void Drain_OfTwoWorkersWithOneAvailableTarget_IsRefusedForTheSecondWorker()
    {
        var (cluster, workers) = MoveTestCluster.Create(4, SingleShardSettings);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();

        AssertDrainIsRefused(cluster, 2);
        workers.RunFor(30_000);
        cluster.Shard(1).Move.Should().NotBeNull();
        AssertDrainIsRefused(cluster, 2);
    }

    [Fact]
    public void Drain_OfAWorkerWithSurplusReplicas_NeedsNoTarget()
    {
        var (cluster, workers) = MoveTestCluster.Create(3, SingleShardSettings);
        cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false))
            .IsAccepted.Should().BeTrue();

        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();

        workers.RunFor(600_000);
        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
    }

    private static string AssertDrainIsRefused(TestCluster cluster, ulong worker)
    {
        var outcome = cluster.Apply(new DrainWorker(worker));

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        // "1 of 1" means that the worker has one replica, and that this replica has no target.
        outcome.Message.Should().Contain("replicas have nowhere to go (1 of 1)").And.Contain("add a worker");
        cluster.Worker(worker).IsDraining.Should().BeFalse();
        return outcome.Message;
    }
}
