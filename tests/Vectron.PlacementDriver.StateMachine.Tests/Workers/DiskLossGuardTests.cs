using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>An operator declares the disk of worker 2 lost, perhaps by mistake.</summary>
public sealed class DiskLossGuardTests
{
    private static readonly DeclareDiskLost Loss = new(2);

    [Theory]
    [InlineData(Level13.WorkingDisks, nameof(MessageCode.DiskStillWorks))]
    [InlineData(Level13.WorkingDisks - 1, nameof(MessageCode.DiskLostCostsMajority))]
    public void RunningWorker_BesideASuspectOne_NeedsForce(int featureLevel, string objection)
    {
        var fleet = StopThirdWorker(featureLevel);
        var before = fleet.State.Workers[2];

        var outcome = fleet.Cluster.Apply(Loss);

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.Should().Be(Enum.Parse<MessageCode>(objection).With(2, 8, 1));
        outcome.Message.ToString().Should().EndWith("add --force");
        fleet.State.Workers[2].Should().BeSameAs(before);
        fleet.Cluster.Apply(new DeclareDiskLost(3)).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(Level13.WorkingDisks)]
    [InlineData(Level12.GuardedDisks)]
    [InlineData(Level12.GuardedDisks - 1)]
    public void Force_RetiresTheWorkerAtEveryLevel(int featureLevel)
    {
        var fleet = StopThirdWorker(featureLevel: featureLevel);

        fleet.Cluster.Apply(Loss.ForcedAt(featureLevel)).IsAccepted.Should().BeTrue();

        fleet.State.Workers[2].IsRetired.Should().BeTrue();
    }

    [Fact]
    public void BelowItsLevel_TheGuardIsOff() =>
        StopThirdWorker(featureLevel: Level12.GuardedDisks - 1).Cluster.Apply(Loss).IsAccepted.Should().BeTrue();

    [Theory]
    [InlineData(Level13.WorkingDisks, false)]
    [InlineData(Level13.WorkingDisks - 1, true)]
    public void RunningWorker_ThatEveryShardCanSpare_IsRetiredOnlyAtTheOlderLevel(int featureLevel, bool isRetired) =>
        Start(featureLevel).Cluster.Apply(Loss).IsAccepted.Should().Be(isRetired);

    [Theory]
    [InlineData(Level13.WorkingDisks, 10, 0, false)]
    [InlineData(Level13.WorkingDisks, 0, 1, false)]
    [InlineData(Level13.WorkingDisks, 0, 0, true)]
    [InlineData(Level13.WorkingDisks - 1, 10, 0, true)]
    public void RunningWorker_BesideANetworkFault_NeedsForceForALeaderOrAnIndex(
        int featureLevel, ulong index, ulong leader, bool isRetired)
    {
        var cluster = MoveScenario.CreateWithLeader(featureLevel: featureLevel);
        MoveScenario.SendHeartbeat(cluster, 1, epoch: 1, index: 10);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1, index: 10);
        cluster.MarkUnhealthy(3);

        cluster.Apply(MoveScenario.CreateHeartbeat(1, epoch: 1, index: 10, leader: 0));
        cluster.Apply(MoveScenario.CreateHeartbeat(2, epoch: 1, index, leader: leader));

        cluster.Apply(Loss).IsAccepted.Should().Be(isRetired);
    }

    [Fact]
    public void SilentWorker_NeedsNoForce_AlthoughItsLastReportNamedALeader()
    {
        var fleet = Start();

        fleet.Cluster.MarkUnhealthy(2);

        fleet.Cluster.Apply(Loss).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void WorkerThatCrashesAfterItsRegistration_NeedsNoForce()
    {
        var fleet = Start();

        fleet.Cluster.Register(2, "a");

        fleet.Cluster.Apply(Loss).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void RunningWorker_WithTheLastCompleteCopy_IsNeededAtTheOlderLevel()
    {
        var fleet = Start(Level13.WorkingDisks - 1);
        fleet.Cluster.Apply(new MarkCopies(1, [5], VectorIds: null)).IsAccepted.Should().BeTrue();
        fleet.Cluster.Apply(new MarkCopies(3, [5], VectorIds: null)).IsAccepted.Should().BeTrue();

        fleet.Cluster.Apply(Loss).Message.Should().Be(MessageCode.DiskLostCostsLastCopy.With(2, 1, 5));
    }

    [Theory]
    [InlineData(Level13.WorkingDisks, 10, false)]
    [InlineData(Level13.WorkingDisks - 1, 10, false)]
    [InlineData(Level13.WorkingDisks - 1, 0, true)]
    public void SurvivorOfALostMajority_NeedsForceIfItReportsAnIndex(int featureLevel, ulong index, bool isRetired)
    {
        var cluster = MoveScenario.CreateWithLeader(featureLevel: featureLevel);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1, index: 10);
        cluster.MarkUnhealthy(1, 3);

        cluster.Apply(MoveScenario.CreateHeartbeat(2, epoch: 1, index, leader: 0));

        cluster.Apply(Loss).IsAccepted.Should().Be(isRetired);
    }

    [Fact]
    public void StoppedWorker_IsRetiredOnceItIsSuspect()
    {
        var fleet = StopThirdWorker();

        StopUntilSuspect(fleet, 2);

        fleet.Cluster.Apply(Loss).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void UnwrittenShards_NeedNoWorker()
    {
        var fleet = new Fleet("a a a");
        fleet.Workers.HasWriteTraffic = false;
        fleet.CreateCollection().StopWorkers(3);
        fleet.Workers.RunFor(35_000);

        fleet.Cluster.Apply(Loss).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void DeletedShards_NeedNoWorker()
    {
        var fleet = StopThirdWorker();

        fleet.Cluster.DeleteCollection("docs");

        fleet.Cluster.Apply(Loss).IsAccepted.Should().BeTrue();
    }

    private static Fleet Start(int featureLevel = FeatureLevels.Newest) =>
        new Fleet("a a a", featureLevel).CreateCollection();

    private static Fleet StopThirdWorker(int featureLevel = FeatureLevels.Newest)
    {
        var fleet = Start(featureLevel);
        StopUntilSuspect(fleet, 3);
        return fleet;
    }

    private static void StopUntilSuspect(Fleet fleet, ulong id)
    {
        fleet.StopWorkers(id);
        fleet.Workers.RunFor(15_000);
        fleet.Cluster.Apply(new MarkWorkersSuspect([new SilentWorker(id, fleet.State.Workers[id].LastHeartbeatUnixMs)]));
    }
}
