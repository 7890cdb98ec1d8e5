using Vectron.PlacementDriver.Planning.Goals;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>Five workers hold one collection with a factor of three.</summary>
public sealed class DecommissionTests
{
    private readonly TestCluster cluster;
    private readonly SimulatedWorkers workers;

    public DecommissionTests() => (cluster, workers) = MoveTestCluster.CreateWithRejoin(5);

    [Fact]
    public void Workers_GetNoneOfEachOthersReplicas_AndAreRetiredOnlyOnceEmpty()
    {
        var replicaCount = cluster.Worker(4).Shards.Count + cluster.Worker(5).Shards.Count;

        cluster.Apply(new DecommissionWorkers([4, 5])).Message.Should().BeEmpty();
        cluster.Apply(new RetireDrainedWorkers());
        Check(4, 5).Should().BeEquivalentTo(new { Verdict = GoalVerdict.Pending, Remaining = replicaCount });
        workers.RunUntil(() => cluster.Worker(4).Shards.IsEmpty && cluster.Worker(5).Shards.IsEmpty);
        cluster.ShouldBeHealthy(workers);
        Check(4, 5).Verdict.Should().Be(GoalVerdict.Pending);
        cluster.Apply(new RetireDrainedWorkers());

        Check(4, 5).Verdict.Should().Be(GoalVerdict.Reached);
        workers.AddedReplicaCount.Should().Be(replicaCount);
        cluster.Current.Workers.Keys.Should().Equal(1, 2, 3);
        cluster.SendHeartbeat(4).Message.Code.Should().Be(MessageCode.HeartbeatOfRetired);
        cluster.Register(4, "", WorkerCapability.HasData).IsAccepted.Should().BeFalse("the old disk stays out");
        cluster.Register(4).Id.Should().Be(6);
    }

    [Theory]
    [InlineData(new ulong[] { 3, 4, 5 }, RejectionReason.FailedPrecondition)]
    [InlineData(new ulong[] { 4, 9 }, RejectionReason.NotFound)]
    public void Refusal_DrainsNobody(ulong[] ids, RejectionReason reason)
    {
        var revision = cluster.Current.Revision;

        cluster.Apply(new DecommissionWorkers([.. ids])).Reason.Should().Be(reason);

        cluster.Current.Revision.Should().Be(revision);
        cluster.Current.Workers.Values.Should().NotContain(worker => worker.IsDraining);
    }

    [Fact]
    public void Undrain_CallsItOff_AndALaterDrainRetiresNothing()
    {
        cluster.Apply(new DecommissionWorkers([4]));
        cluster.Apply(new UndrainWorker(4));
        Check(4).Verdict.Should().Be(GoalVerdict.Withdrawn);

        cluster.Apply(new DrainWorker(4));
        workers.RunUntil(() => cluster.Worker(4).Shards.IsEmpty);

        RetireDrainedWorkers.IsDue(cluster.Current).Should().BeFalse();
    }

    [Fact]
    public void Freeze_RetiresNobody()
    {
        cluster.Apply(new DecommissionWorkers([4]));
        workers.RunUntil(() => cluster.Worker(4).Shards.IsEmpty);
        cluster.Apply(new DeclareRestore(""));

        cluster.Apply(new RetireDrainedWorkers());

        cluster.Worker(4).IsRetired.Should().BeFalse();
        cluster.Apply(new DecommissionWorkers([5])).Reason.Should().Be(RejectionReason.FailedPrecondition);
    }

    [Fact]
    public void RemovedWorker_IsRetiredAtOnce_AndARepeatChangesNothing()
    {
        cluster.Apply(new RemoveWorker(cluster.Register(6).Id));

        cluster.Apply(new DecommissionWorkers([6]));
        var revision = cluster.Current.Revision;
        cluster.Apply(new DecommissionWorkers([6])).IsAccepted.Should().BeTrue();

        cluster.Current.Revision.Should().Be(revision);
        cluster.Register(6).Id.Should().Be(7);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Worker_ThatIsDueToBeForgottenOrIsRemoved_IsStillRetired(bool isRemoved)
    {
        cluster.SendHeartbeat(cluster.Register(6).Id);
        cluster.Apply(new DecommissionWorkers([6]));
        workers.DeadWorkers.Add(6);
        workers.RunUntil(() => cluster.Worker(6).IsDown);
        cluster.UnixMs += cluster.Current.Settings.EffectiveForgottenAfterMs;

        cluster.Apply(isRemoved
            ? new RemoveWorker(6)
            : new ForgetWorkers([new SilentWorker(6, cluster.Worker(6).LastHeartbeatUnixMs)]));
        cluster.Apply(new RetireDrainedWorkers());

        Check(6).Verdict.Should().Be(GoalVerdict.Reached);
    }

    private GoalStatus Check(params ulong[] ids) => DecommissionGoal.Check(cluster.Current, ids);
}
