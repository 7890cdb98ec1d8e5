using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

/// <summary>What <c>rebalance</c> says about the round that it starts.</summary>
public sealed class RebalanceCommandTests
{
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
}
