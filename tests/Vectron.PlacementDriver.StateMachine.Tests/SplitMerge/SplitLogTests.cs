using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>A worker without the capability <c>split</c> would skip the vectors that a split has copied.</summary>
public sealed class SplitLogTests
{
    private readonly SplittingCluster scenario = new();

    private TestCluster Cluster => scenario.Cluster;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Shard_OfASplitThatEndedOrFailed_GoesOnlyToWorkersThatCanSplit(bool isFinished)
    {
        scenario.StartPlannedReshapes();
        if (isFinished)
        {
            scenario.FinishReshape();
        }
        else
        {
            scenario.CatchUp();
            Cluster.UnixMs += 20_000;
            Cluster.Apply(new ReviewReshapes([1]));
        }

        scenario.Reshape.Should().BeNull();
        Cluster.Register(4);
        Cluster.Register(5, "", WorkerCapability.Split);

        Evaluate(workerId: 4).Should().Be(Verdict.No);
        Evaluate(workerId: 5).Should().Be(Verdict.Yes);
    }

    [Fact]
    public void Worker_MayDropTheCapability_OnlyWhileNoShardNeedsIt()
    {
        new SplittingCluster().Cluster.Register(1).IsAccepted.Should().BeTrue();
        scenario.StartPlannedReshapes();
        scenario.FinishReshape();

        Cluster.Register(1).Message.Code.Should().Be(MessageCode.RegistrationWithoutSplit);
    }

    [Fact]
    public void Successor_IsRecognizedByTheTextOfLevel1()
    {
        var reason = MessageCode.PlanSplitByVectors.With(1, 5_000, 1_000).ToFeatureLevel(FeatureLevels.First);

        SplitLog.IsIn(Cluster.Shard(1)).Should().BeFalse();
        SplitLog.IsIn(Cluster.Shard(1) with { PlacementReason = reason }).Should().BeTrue();
    }

    private Verdict Evaluate(ulong workerId) => new SplitLogDecider().Evaluate(new(
        new PlacementContext(Cluster.Current),
        Cluster.Worker(workerId),
        Cluster.Shard(scenario.RoutedShardIds[0]),
        MoveKind.Drain,
        1));
}
