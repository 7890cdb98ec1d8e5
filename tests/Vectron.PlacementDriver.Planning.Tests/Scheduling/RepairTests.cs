using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests how the driver restores full redundancy after a worker dies.</summary>
public sealed class RepairTests
{
    [Fact]
    public void Worker_ThatDies_IsRemovedFirstAndThenReplacedInAllItsShards()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        var originalShards = cluster.Worker(1).Shards;
        workers.DeadWorkers.Add(1);

        workers.RunFor(60_000);
        cluster.Current.MovingShards.Should().NotBeEmpty();
        cluster.Current.MovingShards.Select(id => cluster.Shard(id).Move!).Should().OnlyContain(
            move => move.Kind == MoveKind.Repair && move.RemovesFirst && move.SourceId == 1);
        workers.RunFor(1_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
        originalShards.Select(cluster.Shard).Should().OnlyContain(shard =>
            shard.Replicas.Length == 3 && shard.FormerHosts.Any(former => former.WorkerId == 1 && former.WasMember));
    }

    [Fact]
    public void Worker_ThatDies_NeverCausesAFourthReplica()
    {
        // A balancing move would add a fourth replica before it removes one, so this test must prevent balancing.
        // With only four workers left, a shard has at most one spare worker. The setting reserves it for repairs.
        var (cluster, workers) = MoveTestCluster.Create(5, MoveTestCluster.Settings with { ReserveSpareWorker = 1 });
        workers.DeadWorkers.Add(1);

        for (var step = 0; step < 200; step++)
        {
            workers.RunFor(5_000);
            cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length <= 3);
        }
    }

    [Fact]
    public void Worker_ThatReturnsBeforeItsRemoval_KeepsItsReplicas()
    {
        var (cluster, workers) = MoveTestCluster.Create(5, MoveTestCluster.Settings with { MaxMovesPerLeader = 1 });
        workers.DeadWorkers.Add(1);
        workers.RunUntil(() => !cluster.Current.MovingShards.IsEmpty);

        var shardsAwaitingRemoval = cluster.Current.MovingShards.Where(id => cluster.Shard(id).Move!.Phase == MovePhase.RemovalDue).ToArray();

        shardsAwaitingRemoval.Should().NotBeEmpty();
        workers.DeadWorkers.Remove(1);
        workers.SendHeartbeat(1);

        cluster.Current.MovingShards.Should().NotContain(shardsAwaitingRemoval);
        workers.RunFor(1_200_000);
        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    public void Worker_ThatRegistersAgainBeforeItsReplicaIsRemoved_GetsTimeToStartTheReplica()
    {
        var cluster = MoveScenario.CreateWithLeader();
        cluster.MarkDown(1);
        MoveScenario.InitialMembers.Skip(1).ToList().ForEach(id => MoveScenario.SendHeartbeat(cluster, id, epoch: 1));
        cluster.Apply(TestCluster.Heartbeat(4));
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Repair, 1, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        cluster.Register(1);
        cluster.Apply(TestCluster.Heartbeat(1));

        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Shard(1).Replicas.Should().Contain(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Be("worker 1 is not down, and its replica may come back");
        MoveScenario.SendHeartbeat(cluster, 1, epoch: 1);

        cluster.Shard(1).Move.Should().BeNull("the source worker came back");
    }

    [Fact]
    public void Worker_ThatKeepsRestartingWithoutRunningItsReplicas_IsReplaced()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        workers.FailingToStart.Add(1);

        for (var restart = 0; restart < 180; restart++)
        {
            workers.Restart(1);
            workers.RunFor(10_000);
        }

        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length == 3 && !shard.Replicas.Contains(1UL));
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Worker_InMaintenanceAndSlowToStartItsReplicas_KeepsThem()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        var originalShards = cluster.Worker(1).Shards;
        cluster.Apply(new SetWorkerMaintenance(1, cluster.UnixMs + 3_600_000));
        workers.FailingToStart.Add(1);
        workers.Restart(1);

        workers.RunFor(1_800_000);

        cluster.Worker(1).Shards.Should().Equal(originalShards);
        workers.Violations.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Worker_ThatReturnsAfterALongOutage_GetsTheFullTimeoutToStartItsReplica(bool isRestarted)
    {
        var cluster = MoveScenario.CreateWithLeader();
        var downAfterMs = cluster.Current.Settings.DownAfterMs;
        IsDeadAfter(0).Should().BeFalse();
        cluster.UnixMs += 3 * downAfterMs;
        if (isRestarted)
        {
            cluster.Register(1);
        }

        IsDeadAfter(0).Should().BeFalse("at its first heartbeat, the worker has not yet been told which replicas to start");
        IsDeadAfter(downAfterMs / 2).Should().BeFalse();
        IsDeadAfter(downAfterMs / 2).Should().BeTrue();

        bool IsDeadAfter(long elapsedMs)
        {
            cluster.UnixMs += elapsedMs;
            cluster.Apply(TestCluster.Heartbeat(1));
            return cluster.Current.IsDead(cluster.Shard(1), workerId: 1);
        }
    }

    [Fact]
    public void Worker_ThatIsCutOffOnlyFromTheDriver_KeepsAllItsShards()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        var ledShards = cluster.Current.Shards.Values.Where(shard => shard.LeaderId == 1).Select(shard => shard.Id).ToArray();
        ledShards.Should().NotBeEmpty();
        var originalShards = cluster.Worker(1).Shards;
        workers.CutOffFromDriver.Add(1);

        workers.RunFor(1_200_000);

        cluster.Worker(1).IsDown.Should().BeTrue();
        ledShards.Select(cluster.Shard).Should().OnlyContain(shard => shard.Replicas.Contains(1UL) && shard.Move == null);
        cluster.Worker(1).Shards.Should().HaveCount(originalShards.Count);
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void Shard_WithoutALiveMajority_IsNotRepaired()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        var (first, second) = (cluster.Shard(1).Replicas[0], cluster.Shard(1).Replicas[1]);
        workers.DeadWorkers.UnionWith([first, second]);

        workers.RunFor(600_000);

        cluster.Shard(1).Epoch.Should().Be(1);
        cluster.Shard(1).Move.Should().BeNull();
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Shard_WithTwoOfFiveReplicasDead_IsFullyRepaired()
    {
        var (cluster, workers) = MoveTestCluster.Create(9, MoveTestCluster.Settings with { ReplicationFactor = 5, ShardsPerCollection = 1 });
        workers.DeadWorkers.UnionWith(cluster.Shard(1).Replicas.Take(2));

        workers.RunFor(2_400_000);

        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Target_ThatNeverStartsTheShard_IsReplacedByAnother()
    {
        var (cluster, workers) = MoveTestCluster.Create(3);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        cluster.Register(4);
        cluster.Register(5);
        ulong[] shardIds = [.. cluster.Worker(1).Shards];
        workers.DeadWorkers.Add(1);
        workers.FailingToStart.Add(4);

        workers.RunFor(3_600_000);

        workers.Violations.Should().BeEmpty();
        shardIds.Should().NotBeEmpty()
            .And.AllSatisfy(id => cluster.Shard(id).Replicas.Should().HaveCount(3).And.Contain(5).And.NotContain(1));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Target_ThatFailedToStartAShard_IsStillUsedIfNoOtherWorkerIsEligible()
    {
        var (cluster, workers) = MoveTestCluster.Create(3);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        cluster.Register(4);
        workers.DeadWorkers.Add(1);
        workers.FailingToStart.Add(4);
        workers.RunFor(1_200_000);
        cluster.Worker(4).StartFailedUnixMs.Should().NotBe(0);

        workers.FailingToStart.Clear();
        workers.RunFor(1_800_000);

        cluster.Worker(4).Shards.Should().HaveCount(8);
        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    public void Target_ThatDiesWhileBeingAdded_IsRemovedAndReplaced()
    {
        var (cluster, workers) = MoveTestCluster.Create(6, MoveTestCluster.Settings with { ShardsPerCollection = 1 });
        var source = cluster.Shard(1).Replicas[1];
        workers.DeadWorkers.Add(source);
        workers.RunUntil(() => cluster.Shard(1).Move is { Phase: MovePhase.Adding });

        var target = cluster.Shard(1).Move!.TargetId;
        workers.DeadWorkers.Add(target);
        workers.RunFor(1_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Should().NotContain([source, target]);
    }
}
