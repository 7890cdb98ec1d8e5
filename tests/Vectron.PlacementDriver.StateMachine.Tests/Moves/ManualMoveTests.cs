using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

public sealed class ManualMoveTests
{
    [Fact]
    public void Move_WhileBalancingIsPaused_MovesTheReplica()
    {
        var (cluster, workers, source, target) = StartManualMove();

        workers.RunFor(300_000);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Should().Contain(target).And.NotContain(source);
    }

    [Theory]
    [InlineData(9, 1, 4, "shard 9 not found")]
    [InlineData(1, 9, 4, "worker '9' not found")]
    [InlineData(1, 1, 9, "worker '9' not found")]
    [InlineData(1, 5, 4, "worker 5 has no replica of shard 1")]
    [InlineData(1, 1, 2, "worker 2 already holds shard 1")]
    [InlineData(1, 1, 4, "a new replica of shard 1 might be empty")] // The workers do not announce full_snapshots.
    public void Move_ThatBreaksARule_IsRefusedWithTheReason(ulong shard, ulong source, ulong target, string expectedReason) =>
        new SingleShardFixture().Cluster.Apply(new MoveReplica(shard, source, target)).Message.ToString().Should().StartWith(expectedReason);

    [Fact]
    public void Move_WhileAReplicaIsSilent_IsRefused()
    {
        var fixture = new SingleShardFixture(trustsReplicas: true);
        fixture.Cluster.MarkUnhealthy(1);

        fixture.Cluster.Apply(new MoveReplica(1, 1, 4)).Message.ToString().Should().StartWith("shard 1 has 3 replicas (2 live)");
    }

    [Theory]
    [InlineData(MovePhase.Starting, false)]
    [InlineData(MovePhase.Adding, true)]
    [InlineData(MovePhase.CatchingUp, true)]
    [InlineData(MovePhase.RemovalDue, true)]
    public void Cancel_BeforeTheSourceIsRemoved_RestoresTheOriginalReplicas(MovePhase phase, bool hasTargetJoined)
    {
        var (cluster, workers, source, target) = StartManualMove();
        for (var step = 0UL; cluster.Shard(1).Move!.Phase != phase; step++)
        {
            step.Should().BeLessThan(1_000, "the move should reach the phase");
            cluster.UnixMs += 1_000;
            workers.SendHeartbeat((step % 5) + 1);
        }

        cluster.Apply(new CancelMove(1)).Should().Be(CommandOutcome.Accepted(hasTargetJoined ? target : 0));
        workers.RunFor(300_000 + RouteGrace.DefaultMs);

        cluster.ShouldBeHealthy(workers);
        cluster.Shard(1).Replicas.Should().Contain(source).And.NotContain(target);
        cluster.Shard(1).FormerHosts.Should().ContainSingle().Which.WasMember.Should().Be(hasTargetJoined);
        cluster.Worker(target).StartFailedUnixMs.Should().Be(0);
    }

    [Fact]
    public void Move_RightAfterACancellation_IsRefusedWithoutReportingATargetFailure()
    {
        var (cluster, _, source, target) = StartManualMove();
        cluster.Apply(new CancelMove(1));

        cluster.Apply(new MoveReplica(1, source, target)).Message.ToString()
            .Should().Contain("was given up recently, so it is not retried for up to 10 min");
    }

    [Fact]
    public void Cancel_AfterTheRemovalStartedOrWithoutAMove_IsRefused()
    {
        MoveScenario.CreateInRemovingPhase().Apply(new CancelMove(1)).Message.ToString().Should().Contain("was already told to remove worker 1");
        MoveScenario.CreateWithLeader().Apply(new CancelMove(1)).Message.ToString().Should().Be("shard 1 has no move in progress");
        MoveScenario.CreateWithLeader().Apply(new CancelMove(9)).Reason.Should().Be(RejectionReason.NotFound);
    }

    [Fact]
    public void Cancel_OfARepair_IsPossibleOnlyUntilTheDeadReplicaIsRemoved()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        var deadWorkerId = cluster.Shard(1).Replicas[1];
        workers.DeadWorkers.Add(deadWorkerId);
        cluster.Apply(new DeclareDiskLost(deadWorkerId) { Force = true });
        workers.RunScheduledTasks();
        cluster.Apply(new CancelMove(1)).Should().Be(CommandOutcome.Accepted());

        workers.RunUntil(() => cluster.Shard(1) is { Move.Phase: MovePhase.Starting } or { FormerHosts.Length: >= 2 });

        cluster.Apply(new CancelMove(1)).Message.ToString().Should().Contain($"was already told to remove worker {deadWorkerId}");
    }

    [Fact]
    public void Cancel_ThatWouldKeepASilentSourceAndDropItsReplacement_IsRefused()
    {
        var cluster = MoveScenario.CreateInRemovalDuePhase();
        cluster.MarkUnhealthy(1);

        // In the message, "the one on worker 1" is the replica that is being moved away.
        cluster.Apply(new CancelMove(1)).Message.ToString().Should().Contain("the one on worker 1 is silent or may lack vectors");
    }

    private static (TestCluster Cluster, SimulatedWorkers Workers, ulong Source, ulong Target) StartManualMove()
    {
        var (cluster, workers) = MoveTestCluster.Create(5);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        var shard = cluster.Shard(1);
        var (source, target) = (shard.Replicas.First(id => id != shard.LeaderId), cluster.Current.Workers.Keys.First(id => !shard.IsHost(id)));
        cluster.Apply(new MoveReplica(1, source, target)).Should().Be(CommandOutcome.Accepted());
        return (cluster, workers, source, target);
    }
}
