using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>The planner's reason for a move is stored in the log as a message code.</summary>
public sealed class PlanReasonTests
{
    [Fact]
    public void Plan_AtTheOldestServedLevel_UsesAMessageCode()
    {
        var command = PlanDrain(FeatureLevels.OldestServed);

        command.Moves.Single().Reason.Should().Be(MessageCode.PlanTarget.With(MessageCode.DeciderDraining.With(1), 4, 0, 3));
        command.GetRequiredFeatureLevel().Should().BeLessThanOrEqualTo(FeatureLevels.OldestServed);
    }

    [Fact]
    public void StartReshapes_WithACodedReason_StoresTheMessageCode()
    {
        var reason = MessageCode.PlanSplitByVectors.With(1, 5_000, 1_000);
        var scenario = new SplittingCluster();
        scenario.Scrub();
        scenario.Cluster.Apply(new StartReshapes([new ReshapeStart(ReshapeKind.Split, [1], [1], 1, reason)])).IsAccepted.Should().BeTrue();

        scenario.Reshape!.Reason.Should().Be(reason);
        scenario.Cluster.Shard(2).PlacementReason.Should().Be(reason);
    }

    private static StartMoves PlanDrain(int featureLevel)
    {
        var cluster = TestCluster.WithOneShard(3, featureLevel);
        cluster.ReportLeaders();
        cluster.Register(4);
        cluster.SendHeartbeat(4);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        return new StartMoves(MovePlanner.Plan(cluster.Current));
    }
}
