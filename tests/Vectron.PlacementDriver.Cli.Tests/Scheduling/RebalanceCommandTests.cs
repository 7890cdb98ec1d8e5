using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>
/// <c>rebalance --wait</c> keeps waiting as long as the plan contains balancing moves, even if no move is running.
/// </summary>
public sealed class RebalanceCommandTests
{
    [Fact]
    public void HasPlannedBalancingMoves_WithPendingBalancingMoves_IsTrue()
    {
        RebalanceCommand.HasPlannedBalancingMoves(CreatePlan(1, "rebalance")).Should().BeTrue();
        RebalanceCommand.HasPlannedBalancingMoves(CreatePlan(2, "drain", "rebalance")).Should().BeTrue();
        RebalanceCommand.HasPlannedBalancingMoves(CreatePlan(1_001, "drain")).Should().BeTrue("the response lists only the most urgent moves, so an unlisted one may be a balancing move");
    }

    [Fact]
    public void HasPlannedBalancingMoves_WithoutBalancingMoves_IsFalse()
    {
        RebalanceCommand.HasPlannedBalancingMoves(CreatePlan(0)).Should().BeFalse();
        RebalanceCommand.HasPlannedBalancingMoves(CreatePlan(1, "drain")).Should().BeFalse();
    }

    [Fact]
    public void DescribeRound_DistinguishesNewRoundFromRoundAlreadyInProgress()
    {
        var pictureWithMove = ClusterPicture.Empty.WithChanges(new StateView
        {
            Shards = { new ShardView { ShardId = 1, Move = new MoveView { Kind = "rebalance" } } },
        });

        RebalanceCommand.DescribeRound(hasStarted: false, pictureWithMove).Should().Be("a round of balancing was already in progress");
        RebalanceCommand.DescribeRound(hasStarted: false, ClusterPicture.Empty).Should().BeNull();
        RebalanceCommand.DescribeRound(hasStarted: true, ClusterPicture.Empty).Should().Be("a round of balancing has started");
    }

    [Fact]
    public void ExplainNotStarted_ReturnsTheReasonFromTheDriver()
    {
        RebalanceCommand.ExplainNotStarted(new() { Message = "the replicas are balanced" }).Should().Be("nothing was moved: the replicas are balanced");
        RebalanceCommand.ExplainNotStarted(new()).Should().Contain("this version of the driver does not say why");
    }

    private static PlanMovesResponse CreatePlan(int totalMoves, params string[] listedMoveKinds) =>
        new() { Total = totalMoves, Moves = { listedMoveKinds.Select(kind => new PlannedMove { Kind = kind }) } };
}
