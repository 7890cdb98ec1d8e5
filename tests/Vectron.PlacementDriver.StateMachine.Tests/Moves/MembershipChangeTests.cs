using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>A membership change waits for the members that must take part afterwards, and for the gateways' cached routes.</summary>
public sealed class MembershipChangeTests
{
    private TestCluster cluster = CreateInRemovalDuePhase();

    private MovePhase Phase => cluster.Shard(1).Move!.Phase;

    private IEnumerable<ulong> RouteTargets => ShardRouter.GetRoute(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id);

    [Fact]
    public void Removal_WaitsUntilAMajorityOfTheRemainingMembersTakesPart()
    {
        Report(3, leader: 0);
        Suspect(4);

        Report(2);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("too few replicas would take part in the group (1 of 3)");

        Report(4);
        Report(2);
        Phase.Should().Be(MovePhase.Removing);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1)]
    public void Add_WaitsForAMemberThatNamesNoLeader_AlsoIfItIsTheSource(ulong workerId)
    {
        cluster = CreateInStartingPhase();
        Report(workerId, leader: 0);
        cluster.UnixMs += StateMachine.Shards.LeaderAbsence.OutsideAfterMs;
        Report(workerId, leader: 0);

        Report(4, leader: 0);
        Report(2);

        Phase.Should().Be(MovePhase.Starting);
    }

    [Fact]
    public void Add_WaitsWhileTheTargetIsSuspect()
    {
        cluster = CreateInStartingPhase();
        Report(4, leader: 0);
        Suspect(4);

        Report(2);

        Phase.Should().Be(MovePhase.Starting);
    }

    [Fact]
    public void Source_LeavesTheRoutesForTheGracePeriodBeforeItLeavesTheGroup()
    {
        StartGracePeriod();
        RouteTargets.Should().Equal(2, 3, 4);

        cluster.UnixMs += 1_999;
        Report(2);
        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Contain("cached routes to worker 1");

        cluster.UnixMs += 1;
        Report(2);
        Phase.Should().Be(MovePhase.Removing);
    }

    [Fact]
    public void Source_WhenItsRemovalBecomesUnsafe_ReturnsToTheRoutesAndLaterGetsANewGracePeriod()
    {
        StartGracePeriod();

        Report(3, leader: 0);
        Report(4, leader: 0);
        RouteTargets.Should().Equal(1, 2);

        cluster.UnixMs += 5_000;
        Report(3);
        Report(2);
        Phase.Should().Be(MovePhase.RemovalDue);
        RouteTargets.Should().Equal(2, 3);
    }

    [Fact]
    public void Source_StaysInTheRoutesOnlyIfNoOtherReplicaCanBeRouted()
    {
        StartGracePeriod();

        Suspect(2);
        Suspect(3);
        cluster.Apply(new SetWorkerMaintenance(4, cluster.UnixMs + 60_000));
        RouteTargets.Should().Equal(4);

        Suspect(4);
        RouteTargets.Should().Equal(1);
    }

    [Fact]
    public void RollBack_GivesTheFormerTargetAGracePeriodOfItsOwn()
    {
        StartGracePeriod();
        cluster.UnixMs += 5_000;

        cluster.Apply(new CancelMove(1)).IsAccepted.Should().BeTrue();
        Array.ForEach<ulong>([1, 3, 2], id => Report(id));

        Phase.Should().Be(MovePhase.RemovalDue);
        RouteTargets.Should().Equal(1, 2, 3);
    }

    private void StartGracePeriod()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 2_000)]));
        Report(3);
    }

    private void Suspect(ulong workerId) => cluster.Apply(new MarkWorkersSuspect([new SilentWorker(workerId, cluster.UnixMs)]));

    private void Report(ulong workerId, ulong leader = 2) => cluster.Apply(CreateHeartbeat(workerId, cluster.Shard(1).Epoch, index: 10, leader));
}
