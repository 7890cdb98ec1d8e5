using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>When <c>rebalance --wait</c> goes on though no move is on its way.</summary>
public sealed class RebalanceCommandTests
{
    [Fact]
    public void IsPlanned_WhileBalancingMovesAreStillToBegin_IsTrue()
    {
        RebalanceCommand.IsPlanned(Plan(1, "rebalance")).Should().BeTrue();
        RebalanceCommand.IsPlanned(Plan(2, "drain", "rebalance")).Should().BeTrue();
        RebalanceCommand.IsPlanned(Plan(1_001, "drain")).Should().BeTrue("the answer holds the most urgent only");
    }

    [Fact]
    public void IsPlanned_OfNothingOrOtherMoves_IsFalse()
    {
        RebalanceCommand.IsPlanned(Plan(0)).Should().BeFalse();
        RebalanceCommand.IsPlanned(Plan(1, "drain")).Should().BeFalse();
    }

    [Fact]
    public void DescribeRound_ThatTheDriverStartedByItself_IsToBeWaitedFor()
    {
        var moving = ClusterPicture.Empty.With(new StateView
        {
            Shards = { new ShardView { ShardId = 1, Move = new MoveView { Kind = "rebalance" } } },
        });

        RebalanceCommand.DescribeRound(started: false, moving).Should().Be("a round of balancing was under way already");
        RebalanceCommand.DescribeRound(started: false, ClusterPicture.Empty).Should().BeNull();
        RebalanceCommand.DescribeRound(started: true, ClusterPicture.Empty).Should().Be("a round of balancing has started");
    }

    [Fact]
    public void Explain_WhenNothingWasStarted_GivesTheReasonOfTheDriver()
    {
        RebalanceCommand.Explain(new() { Message = "the replicas are balanced" }).Should().Be("nothing was moved: the replicas are balanced");
        RebalanceCommand.Explain(new()).Should().Contain("this version of the driver does not say why");
    }

    private static PlanMovesResponse Plan(int total, params string[] kinds) =>
        new() { Total = total, Moves = { kinds.Select(kind => new PlannedMove { Kind = kind }) } };
}
