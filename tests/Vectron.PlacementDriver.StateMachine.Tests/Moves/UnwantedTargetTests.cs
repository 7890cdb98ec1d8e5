using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A replica of the only shard moves from a follower to worker 4. The timeouts are the defaults.</summary>
public sealed class UnwantedTargetTests
{
    private const ulong TargetId = 4;

    private readonly TestCluster cluster;
    private readonly SimulatedWorkers workers;
    private readonly ulong sourceId;

    public UnwantedTargetTests()
    {
        (cluster, workers) = MoveTestCluster.CreateWithRejoin(3, new ClusterSettings { ShardsPerCollection = 1 });
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        AddWorker(4);
        sourceId = Shard.Replicas.Last(id => id != Shard.LeaderId);
    }

    private Shard Shard => cluster.Shard(1);

    [Theory]
    [InlineData(MovePhase.Starting)]
    [InlineData(MovePhase.Adding)]
    [InlineData(MovePhase.CatchingUp)]
    [InlineData(MovePhase.RemovalDue)]
    public void DrainedTarget_IsGivenUp_AndTheSourceNeverLeaves(MovePhase phase)
    {
        MoveUntil(phase);

        cluster.Apply(new DrainWorker(TargetId)).Message.Should().BeEmpty();
        workers.RunFor(120_000);

        cluster.ShouldBeHealthy(workers);
        Shard.Replicas.Should().BeEquivalentTo([1, 2, 3]);
        Shard.HasOwnNodeId(sourceId).Should().BeFalse("the source has kept its first replica");
        cluster.Worker(TargetId).StartFailedUnixMs.Should().Be(0);
    }

    [Fact]
    public void DrainedTarget_AfterTheRemovalWasSent_GivesTheReplicaBack()
    {
        MoveUntil(MovePhase.Removing);

        cluster.Apply(new DrainWorker(TargetId)).Message.Should().BeEmpty();
        workers.RunFor(300_000);

        Shard.Replicas.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Fact]
    public void DrainedTarget_ThatIsTheBetterCopy_IsKept()
    {
        MoveUntil(MovePhase.RemovalDue);
        cluster.Apply(new MarkCopies(sourceId, [1]));

        cluster.Apply(new DrainWorker(TargetId)).Message.Should().BeEmpty();
        workers.RunUntil(() => Shard.Move is not { Phase: MovePhase.RemovalDue, IsRollBack: false });

        Shard.Replicas.Should().Contain(TargetId).And.NotContain(sourceId);
    }

    [Fact]
    public void Target_ThatNewRulesForbid_IsGivenUp()
    {
        MoveUntil(MovePhase.CatchingUp);

        cluster.Apply(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], [], ["new"]), Forced: true));
        workers.RunFor(120_000);

        Shard.Replicas.Should().BeEquivalentTo([1, 2, 3]);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void SilentTarget_IsGivenUpEarly_OnlyIfAnotherWorkerCanTakeTheCopy(
        bool hasOtherWorker, bool isInMaintenance, bool isGivenUp)
    {
        if (hasOtherWorker)
        {
            AddWorker(5, zone: "other");
        }

        MoveUntil(MovePhase.CatchingUp);
        cluster.Apply(new SetWorkerMaintenance(TargetId, isInMaintenance ? cluster.UnixMs + 600_000 : 0));
        workers.DeadWorkers.Add(TargetId);

        workers.RunFor(50_000);
        Shard.Move!.TargetId.Should().Be(TargetId);
        workers.RunFor(70_000);

        Shard.IsHost(TargetId).Should().Be(!isGivenUp);
        Shard.FindNode(TargetId)!.Value.FailedUnixMs.Should().Be(0, "a reboot starts no cooldown");
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("other", false)]
    public void SilentTarget_IsAwaited_IfTheOtherWorkerIsAWorsePlace_OrTheTargetCannotReturn(
        string zone, bool canReturn)
    {
        AddWorker(5, zone);
        cluster.Register(4, "new", canReturn ? MoveTestCluster.Rejoin : [WorkerCapability.FullSnapshots]);
        cluster.SendHeartbeat(TargetId);
        MoveUntil(MovePhase.CatchingUp);
        workers.DeadWorkers.Add(TargetId);

        workers.RunFor(300_000);

        Shard.Move!.TargetId.Should().Be(TargetId);
    }

    [Fact]
    public void AtLevel12_TheDrainOfATargetIsStillRefused()
    {
        MoveUntil(MovePhase.CatchingUp);
        cluster.Machine.Restore(cluster.Current with { FeatureLevel = Level13.WantedTargets - 1 });

        cluster.Apply(new DrainWorker(TargetId)).IsAccepted.Should().BeFalse();
    }

    [Theory]
    [InlineData(Level14.PatientDrains, false, false)]
    [InlineData(Level13.SilentDrains, false, true)]
    [InlineData(Level13.SilentDrains, true, false)]
    [InlineData(Level13.SilentDrains - 1, false, false)]
    public void SilentDrainingWorker_IsDownAfterAMinute_OnlyAtLevel13(int level, bool isInMaintenance, bool isDown)
    {
        cluster.Machine.Restore(cluster.Current with { FeatureLevel = level });
        cluster.Apply(new PauseScheduling(SchedulingKind.Drain, ""));
        cluster.Apply(new DrainWorker(sourceId)).Message.Should().BeEmpty();
        cluster.Apply(new SetWorkerMaintenance(sourceId, isInMaintenance ? cluster.UnixMs + 600_000 : 0));
        workers.DeadWorkers.Add(sourceId);

        workers.RunFor(50_000);
        cluster.Worker(sourceId).IsDown.Should().BeFalse();
        workers.RunFor(15_000);

        cluster.Worker(sourceId).IsDown.Should().Be(isDown);
    }

    private void AddWorker(int number, string zone = "new") =>
        cluster.SendHeartbeat(cluster.Register(number, zone, MoveTestCluster.Rejoin).Id);

    private void MoveUntil(MovePhase phase)
    {
        cluster.Apply(new MoveReplica(1, sourceId, TargetId)).Message.Should().BeEmpty();
        workers.RunUntil(() => Shard.Move!.Phase == phase);
    }
}
