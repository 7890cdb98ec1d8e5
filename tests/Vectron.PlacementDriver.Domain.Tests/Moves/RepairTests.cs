using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>Repairs, from the death of a worker back to full redundancy.</summary>
public sealed class RepairTests
{
    [Fact]
    public void Worker_ThatDies_IsRemovedFirstAndThenReplacedInAllItsShards()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        var originalShards = cluster.Worker(1).Shards;
        workers.Dead.Add(1);

        workers.Run(60_000);
        cluster.Current.MovingShards.Should().NotBeEmpty();
        cluster.Current.MovingShards.Select(id => cluster.Shard(id).Move!).Should().OnlyContain(
            move => move.Kind == MoveKind.Repair && move.RemovesFirst && move.SourceId == 1);
        workers.Run(1_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Worker(1).Shards.Should().BeEmpty();
        originalShards.Select(cluster.Shard).Should().OnlyContain(shard =>
            shard.Replicas.Length == 3 && shard.FormerHosts.Any(former => former.WorkerId == 1 && former.WasMember));
    }

    [Fact]
    public void Worker_ThatDies_NeverCausesAFourthReplica()
    {
        // Balancing adds a replica before it removes one. Reserving a spare worker prevents balancing among the
        // remaining four workers.
        var (cluster, workers) = MovingCluster.Create(5, MovingCluster.Settings with { ReserveSpareWorker = 1 });
        workers.Dead.Add(1);

        for (var step = 0; step < 200; step++)
        {
            workers.Run(5_000);
            cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length <= 3);
        }
    }

    [Fact]
    public void Worker_ThatIsBackBeforeItsRemoval_KeepsItsReplicas()
    {
        var (cluster, workers) = MovingCluster.Create(5, MovingCluster.Settings with { MaxMovesPerLeader = 1 });
        workers.Dead.Add(1);
        while (cluster.Current.MovingShards.IsEmpty)
        {
            workers.Run(5_000);
        }

        var waiting = cluster.Current.MovingShards.Where(id => cluster.Shard(id).Move!.Phase == MovePhase.RemovalDue).ToArray();

        waiting.Should().NotBeEmpty();
        workers.Dead.Remove(1);
        workers.Beat(1);

        cluster.Current.MovingShards.Should().NotContain(waiting);
        workers.Run(1_200_000);
        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    public void Worker_ThatRegistersBeforeItsRemoval_GetsTimeToStartItsReplica()
    {
        var cluster = OneMove.WithLeader();
        cluster.MarkDown(1);
        OneMove.Members.Skip(1).ToList().ForEach(id => OneMove.Beat(cluster, id, epoch: 1));
        cluster.Do(TestCluster.Heartbeat(4));
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Repair, 1, 4, 1, CodedMessage.OfText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        cluster.Register(1);
        cluster.Do(TestCluster.Heartbeat(1));

        OneMove.Beat(cluster, 2, epoch: 1);
        cluster.Shard(1).Replicas.Should().Contain(1);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Be("worker 1 is not down, and its replica may come back");
        OneMove.Beat(cluster, 1, epoch: 1);

        cluster.Shard(1).Move.Should().BeNull("the source worker came back");
    }

    [Fact]
    public void Worker_ThatKeepsRestartingWithoutRunningItsReplicas_IsReplaced()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        workers.FailingToStart.Add(1);

        for (var restart = 0; restart < 180; restart++)
        {
            workers.Restart(1);
            workers.Run(10_000);
        }

        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Replicas.Length == 3 && !shard.Replicas.Contains(1UL));
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void Worker_InMaintenanceThatStartsItsReplicasSlowly_KeepsItsReplicas()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        var originalShards = cluster.Worker(1).Shards;
        cluster.Do(new SetWorkerMaintenance(1, cluster.UnixMs + 3_600_000));
        workers.FailingToStart.Add(1);
        workers.Restart(1);

        workers.Run(1_800_000);

        cluster.Worker(1).Shards.Should().Equal(originalShards);
        workers.Violations.Should().BeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Worker_BackFromALongSilence_GetsTheFullTimeoutToStartItsReplica(bool restarts)
    {
        var cluster = OneMove.WithLeader();
        var downAfterMs = cluster.Current.Settings.DownAfterMs;
        IsDeadAfter(0).Should().BeFalse();
        cluster.UnixMs += 3 * downAfterMs;
        if (restarts)
        {
            cluster.Register(1);
        }

        IsDeadAfter(0).Should().BeFalse("the worker sends its first heartbeat before it has an assignment list");
        IsDeadAfter(downAfterMs / 2).Should().BeFalse();
        IsDeadAfter(downAfterMs / 2).Should().BeTrue();

        bool IsDeadAfter(long ms)
        {
            cluster.UnixMs += ms;
            cluster.Do(TestCluster.Heartbeat(1));
            return cluster.Current.IsDead(cluster.Shard(1), workerId: 1);
        }
    }

    [Fact]
    public void Worker_ThatIsCutOffOnlyFromTheDriver_KeepsAllItsShards()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        var ledShards = cluster.Current.Shards.Values.Where(shard => shard.LeaderId == 1).Select(shard => shard.Id).ToArray();
        ledShards.Should().NotBeEmpty();
        var originalShards = cluster.Worker(1).Shards;
        workers.CutOff.Add(1);

        workers.Run(1_200_000);

        cluster.Worker(1).IsDown.Should().BeTrue();
        ledShards.Select(cluster.Shard).Should().OnlyContain(shard => shard.Replicas.Contains(1UL) && shard.Move == null);
        cluster.Worker(1).Shards.Should().HaveCount(originalShards.Count);
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void Shard_WithoutALiveMajority_IsNotRepaired()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        var (first, second) = (cluster.Shard(1).Replicas[0], cluster.Shard(1).Replicas[1]);
        workers.Dead.UnionWith([first, second]);

        workers.Run(600_000);

        cluster.Shard(1).Epoch.Should().Be(1);
        cluster.Shard(1).Move.Should().BeNull();
        workers.Violations.Should().BeEmpty();
    }

    [Fact]
    public void Shard_WithTwoOfFiveReplicasDead_IsFullyRepaired()
    {
        var (cluster, workers) = MovingCluster.Create(9, MovingCluster.Settings with { ReplicationFactor = 5, ShardsPerCollection = 1 });
        workers.Dead.UnionWith(cluster.Shard(1).Replicas.Take(2));

        workers.Run(2_400_000);

        cluster.ShouldBeHealthy(workers);
    }

    [Fact]
    public void Target_ThatNeverStartsTheShard_IsReplacedByAnother()
    {
        var (cluster, workers) = MovingCluster.Create(5);
        workers.Dead.Add(1);
        workers.FailingToStart.UnionWith([4, 5]);
        workers.Run(60_000);
        workers.FailingToStart.Remove(5);

        workers.Run(3_600_000);

        workers.Violations.Should().BeEmpty();
        cluster.Current.Shards.Values.Count(shard => shard.Replicas.Contains(1UL) || shard.Replicas.Length < 3)
            .Should().BeLessThan(8);
    }

    [Fact]
    public void Target_ThatDiesWhileItIsAdded_IsRemovedAndReplaced()
    {
        var (cluster, workers) = MovingCluster.Create(6, MovingCluster.Settings with { ShardsPerCollection = 1 });
        var source = cluster.Shard(1).Replicas[1];
        workers.Dead.Add(source);
        while (cluster.Shard(1).Move is not { Phase: MovePhase.Adding })
        {
            workers.Run(5_000);
        }

        var target = cluster.Shard(1).Move!.TargetId;
        workers.Dead.Add(target);
        workers.Run(1_200_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Should().NotContain([source, target]);
    }
}
