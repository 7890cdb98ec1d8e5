using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Tests.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>A move has added worker 1 when worker 4 dies for good, and an operator cancels the move.</summary>
public sealed class SurplusOfMovesTests
{
    private readonly ReturnScenario scenario = new();

    private TestCluster Cluster => scenario.Cluster;

    private Shard Shard => scenario.Shard;

    [Fact]
    public void DeadMember_LeavesWithoutAScrub()
    {
        CancelBesideADeath();

        RunAndCountReplicas().Should().Be(3);

        Shard.IsSurplusFromMove.Should().BeNull();
        Cluster.ShouldBeHealthy(scenario.Workers);
    }

    [Fact]
    public void SurplusFromLevel12_StillNeedsAScrub()
    {
        Cluster.Machine.Restore(Cluster.Current with { FeatureLevel = Level13.SurplusOfMoves - 1 });
        CancelBesideADeath();
        RunAndCountReplicas().Should().Be(4);

        Cluster.Apply(new RaiseFeatureLevel(Level13.SurplusOfMoves));

        RunAndCountReplicas().Should().Be(4);
    }

    [Fact]
    public void WorkerWithoutFullSnapshots_StillNeedsAScrub()
    {
        CancelBesideADeath();

        Cluster.Register(3, "", WorkerCapability.Write);

        RunAndCountReplicas().Should().Be(4);
    }

    [Fact]
    public void EndOfAFreeze_StillNeedsAScrub()
    {
        CancelBesideADeath();

        Cluster.Apply(new DeclareRestore(""));
        Cluster.Apply(new LeaveFreeze(Force: true)).Message.Should().BeEmpty();

        RunAndCountReplicas().Should().Be(4);
    }

    [Fact]
    public void LowerFactor_DuringAMove_StillNeedsAScrub()
    {
        scenario.Start(from: 3, to: 1).Message.Should().BeEmpty();
        scenario.RunUntil(MovePhase.CatchingUp);

        Cluster.Apply(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false));

        RunAndCountReplicas().Should().Be(3);
        ScrubNeeds.GetSurplusCheck(Cluster.Current, Shard).Should().Be(SurplusCheck.Due);
    }

    private void CancelBesideADeath()
    {
        scenario.Start(from: 3, to: 1).Message.Should().BeEmpty();
        scenario.RunUntil(MovePhase.CatchingUp);
        scenario.Workers.DeadWorkers.Add(4);
        scenario.Workers.RunFor(20_000);
        Cluster.Apply(new CancelMove(1)).Message.Should().BeEmpty();
        Shard.Replicas.Should().HaveCount(4);
    }

    private int RunAndCountReplicas()
    {
        scenario.Workers.RunFor(600_000);
        return Shard.Replicas.Length;
    }
}
