using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Repairs;

/// <summary>A copy that may be the only complete one leaves only with an accepted loss, or with its disk.</summary>
public sealed class DisputedCopyTests
{
    private const ulong SpareId = 4;

    private readonly RepairScenario scenario = new(spareCount: 1);

    private ulong Disputed => scenario.Follower;

    private string Command => $"'vectron-pd repair --shard 1 --worker {Disputed} --accept-loss'";

    [Theory]
    [InlineData(MovePhase.Starting)]
    [InlineData(MovePhase.CatchingUp)]
    [InlineData(MovePhase.RemovalDue)]
    public void Drain_IsRolledBack_AndGoesOnAtOnceWhenTheLossIsAccepted(MovePhase phase)
    {
        scenario.Cluster.Apply(new DrainWorker(Disputed)).Message.Should().BeEmpty();
        scenario.RunUntil(phase);

        scenario.Dispute(Disputed);
        scenario.ShouldKeep(Disputed);
        scenario.Shard.Hosts.Should().NotContain(SpareId);
        scenario.State.GetFinding("worker-draining")!.Outlook.Should().Contain(Command);

        AcceptLoss();
        scenario.Run(120_000);
        scenario.Shard.Replicas.Should().Contain(SpareId).And.NotContain(Disputed);
    }

    [Fact]
    public void NewDrain_IsRefusedWithTheCommand()
    {
        scenario.Dispute(Disputed);

        scenario.Cluster.Apply(new DrainWorker(Disputed)).Message.ToString().Should().Contain(Command);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void DeadCopy_Stays_UntilItsLossIsAcceptedOrItsDiskIsLost(bool isDiskLost)
    {
        scenario.Dispute(Disputed);
        scenario.Workers.DeadWorkers.Add(Disputed);

        scenario.ShouldKeep(Disputed);
        scenario.State.GetFinding("shards-under-replicated")!.Outlook.Should().Contain(Command);

        if (isDiskLost)
        {
            scenario.Cluster.Apply(new DeclareDiskLost(Disputed)).Message.Should().BeEmpty();
        }
        else
        {
            AcceptLoss();
        }

        scenario.Run();
        scenario.ShouldBeWhole();
    }

    [Fact]
    public void AcceptedLoss_AloneStartsNoRepair()
    {
        scenario.Dispute(Disputed);

        AcceptLoss();

        scenario.ShouldKeep(Disputed);
        scenario.State.GetFinding("copies-repairing").Should().BeNull();
    }

    [Fact]
    public void AcceptedLoss_IsWithdrawnByMovesCancel()
    {
        scenario.Dispute(Disputed);
        AcceptLoss();

        scenario.Cluster.Apply(new CancelMove(1)).Message.Should().BeEmpty();

        scenario.Cluster.Apply(new DrainWorker(Disputed)).Message.ToString().Should().Contain(Command);
    }

    [Theory]
    [InlineData(610, true)]
    [InlineData(900, false)]
    public void AcceptedLoss_EndsWhenTheCountsShowAClearlyLargerOne(int count, bool stands)
    {
        scenario.Dispute(Disputed);
        AcceptLoss();

        var counts = new CountDifference(scenario.Other, 600, Disputed, count) { Outliers = [new(Disputed, true)] };
        scenario.Cluster.Apply(new RecordComparedCounts([new(1, scenario.Shard.Epoch) { Difference = counts }]));

        RepairConsent.AcceptsLoss(scenario.Shard, Disputed).Should().Be(stands);
    }

    [Fact]
    public void Preview_BeforeTheLossIsAccepted_UsesTheSpare()
    {
        scenario.Dispute(Disputed);

        var preview = new RepairOutlook(scenario.State).Preview(scenario.State.GetReplica(scenario.Shard, Disputed));

        preview.Should().Be((false, null));
    }

    [Theory]
    [InlineData(Level14.KeptDisputes)]
    [InlineData(Level14.KeptDisputes - 1)]
    public void Balancing_PlansNoMoveOfIt_AlsoDuringAnUpgrade(int level)
    {
        scenario.Dispute(Disputed);
        var planning = new MovePlanning(scenario.State with { FeatureLevel = level }, enforcesMoveLimits: true);

        planning.AddReplicaOrWait(scenario.Shard, MoveKind.Rebalance, Disputed, CodedMessage.Empty)
            .Should().NotBeNull();
    }

    [Fact]
    public void DifferenceFromACopyThatHasLeft_DisputesNobody()
    {
        scenario.Mark(Disputed);
        scenario.Workers.RunUntil(() => !scenario.Shard.Replicas.Contains(Disputed));

        scenario.State.GetReplicas(scenario.Shard).Should().NotContain(replica => CopyDamage.IsDamaged(replica));
    }

    private void AcceptLoss()
    {
        var copy = new CopyToRepair(1, Disputed, scenario.Shard.Epoch, AcceptsLoss: true) { OnlyAcceptsLoss = true };
        scenario.Cluster.Apply(new RequestRepairs([copy])).Message.Should().BeEmpty();
    }
}
