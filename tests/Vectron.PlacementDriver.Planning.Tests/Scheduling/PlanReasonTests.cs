using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>
/// The planner's reason for a move is stored in the log as a message code. At feature level 1, it is stored as plain
/// text, with the same wording as in the first release.
/// </summary>
public sealed class PlanReasonTests
{
    // This text means that a replica moves from worker 1 to worker 4, because worker 1 is draining. Three workers are
    // eligible. Worker 4 has no replicas, so it is the least loaded one that the deciders allow.
    private const string FirstReleaseText =
        "worker 1 is draining; worker 4 with 0 replicas is the least loaded of 3 eligible that the deciders allow";

    [Fact]
    public void Plan_AtFeatureLevel1_UsesTheReasonTextOfTheFirstRelease()
    {
        var command = PlanDrain(FeatureLevels.First);

        command.Moves.Single().Reason.Should().Be(CodedMessage.FromText(FirstReleaseText));
        command.GetRequiredFeatureLevel().Should().Be(FeatureLevels.First);
    }

    [Fact]
    public void Plan_AtTheCodedMessagesFeatureLevel_UsesAMessageCode()
    {
        var command = PlanDrain(Level2.CodedMessages);

        command.Moves.Single().Reason.Should().Be(MessageCode.PlanTarget.With(MessageCode.DeciderDraining.With(1), 4, 0, 3));
        command.GetRequiredFeatureLevel().Should().Be(Level2.CodedMessages, "nodes of the first release cannot read a coded reason");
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
