using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary><c>rebalance --wait</c> keeps waiting while moves are planned, even if none is running.</summary>
public sealed class RebalanceCommandTests
{
    [Fact]
    public void IsPlanned_WithPendingBalancingMoves_IsTrue()
    {
        RebalanceCommand.IsPlanned(Plan(1, "rebalance")).Should().BeTrue();
        RebalanceCommand.IsPlanned(Plan(2, "drain", "rebalance")).Should().BeTrue();
        RebalanceCommand.IsPlanned(Plan(1_001, "drain")).Should().BeTrue("the response lists only the most urgent moves");
    }

    [Fact]
    public void IsPlanned_WithoutBalancingMoves_IsFalse()
    {
        RebalanceCommand.IsPlanned(Plan(0)).Should().BeFalse();
        RebalanceCommand.IsPlanned(Plan(1, "drain")).Should().BeFalse();
    }

    [Fact]
    public void DescribeRound_AlsoReportsARoundThatTheDriverStartedItself()
    {
        var moving = ClusterPicture.Empty.With(new StateView
        {
            Shards = { new ShardView { ShardId = 1, Move = new MoveView { Kind = "rebalance" } } },
        });

        RebalanceCommand.DescribeRound(started: false, moving).Should().Be("a round of balancing was already in progress");
        RebalanceCommand.DescribeRound(started: false, ClusterPicture.Empty).Should().BeNull();
        RebalanceCommand.DescribeRound(started: true, ClusterPicture.Empty).Should().Be("a round of balancing has started");
    }

    [Fact]
    public void Explain_WhenNothingWasStarted_GivesTheDriversReason()
    {
        RebalanceCommand.Explain(new() { Message = "the replicas are balanced" }).Should().Be("nothing was moved: the replicas are balanced");
        RebalanceCommand.Explain(new()).Should().Contain("this version of the driver does not say why");
    }

    private static PlanMovesResponse Plan(int total, params string[] kinds) =>
        new() { Total = total, Moves = { kinds.Select(kind => new PlannedMove { Kind = kind }) } };
}
