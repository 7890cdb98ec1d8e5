using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Rare inputs to the rules of moves. Shard 1 moves from worker 1 to worker 4, and worker 2 leads.</summary>
public sealed class MoveEdgeCaseTests
{
    private const ulong UnknownWorkerId = 99;

    [Fact]
    public void ShardWithoutAMove_NeedsNoReview()
    {
        var cluster = CreateWithLeader();

        MoveObstacle.Find(cluster.Current, cluster.Shard(1)).Should().Be(MessageCode.NoMoveUnderWay.With());
        MoveTimeouts.Evaluate(cluster.Current, cluster.Shard(1), long.MaxValue).Action.Should().Be(MoveAction.Wait);
    }

    [Fact]
    public void MembershipChange_WaitsForTheLeadersReport()
    {
        var adding = CreateInAddingPhase();
        var removing = CreateInRemovingPhase();

        MoveObstacle.Find(adding.Current, adding.Shard(1)).Should().Be(MessageCode.WaitsForMember.With(2, 4, 2));
        MoveObstacle.Find(removing.Current, removing.Shard(1)).Should().Be(MessageCode.WaitsForRemoval.With(1, 3));
    }

    [Fact]
    public void Move_WithAnUnknownCollectionOrWorker_IsNotObsolete()
    {
        var cluster = CreateInStartingPhase();
        var move = cluster.Shard(1).Move! with { Kind = MoveKind.Rebalance };
        var shard = cluster.Shard(1) with { Move = move };

        ObsoleteMoves.ExplainWhyObsolete(cluster.Current, shard with { Collection = "unknown" }).Should().BeNull();
        ObsoleteMoves.ExplainWhyObsolete(cluster.Current, shard with { Replicas = [1, 2, UnknownWorkerId] })
            .Should().BeNull();
        ObsoleteMoves.ExplainWhyObsolete(
                cluster.Current, shard with { Move = move with { TargetId = UnknownWorkerId } })
            .Should().BeNull();
    }

    [Fact]
    public void ManualMove_KeepsEarlierManualPlacementsOfTheRemainingReplicas()
    {
        var cluster = CreateInRemovingPhase();
        var move = cluster.Shard(1).Move! with { Cause = MoveCause.Operator };
        cluster.SetShard(cluster.Shard(1) with { Move = move, PlacedByHand = [1, 3] });

        SendHeartbeat(cluster, 2, epoch: 3);
        SendHeartbeat(cluster, 2, epoch: 3, members: [2, 3, 4], configChangeId: 8);

        cluster.Shard(1).PlacedByHand!.Value.Should().Equal(3, 4);
    }

    [Theory]
    [InlineData((MoveKind)99, 1)]
    [InlineData(MoveKind.Drain, 1_001)]
    public void StartMoves_WithAnUnknownKindOrALongReason_IsInvalid(MoveKind kind, int reasonLength)
    {
        var reason = CodedMessage.FromText(new string('x', reasonLength));
        var start = new MoveStart(ShardId: 1, kind, SourceId: 1, TargetId: 4, Epoch: 1, reason);

        new StartMoves([start]).Validate().Should().StartWith("move of shard 1:");
    }
}
