using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Tests the moves that the state machine refuses to start.</summary>
public sealed class StartMovesTests
{
    [Fact]
    public void StartMoves_WithAFormerMemberAsTarget_IsRefused()
    {
        var cluster = CreateInRemovingPhase();
        SendHeartbeat(cluster, 2, epoch: 3);
        SendHeartbeat(cluster, 2, epoch: 3, members: [2, 3, 4], configChangeId: 8);
        SendHeartbeat(cluster, 1, epoch: 0);

        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 2, 1, 3, CodedMessage.Empty)])).Message
            .Should().Contain("was a member of shard 1 before");
    }

    [Theory]
    [InlineData(2UL, 4UL, 2UL, "is at epoch 1, but the plan assumes epoch 2")]
    [InlineData(4UL, 4UL, 1UL, "worker 4 has no replica of shard 1")]
    [InlineData(1UL, 3UL, 1UL, "worker 3 already holds shard 1")]
    [InlineData(1UL, 9UL, 1UL, "worker 9 is gone")]
    [InlineData(0UL, 0UL, 1UL, "names neither source nor target")]
    public void StartMoves_WithAnOutdatedOrInvalidMove_IsRefused(ulong source, ulong target, ulong epoch, string expectedError)
    {
        var cluster = CreateWithLeader();

        var outcome = cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, source, target, epoch, CodedMessage.Empty)]));

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.Should().Contain(expectedError);
        cluster.Current.MovingShards.Should().BeEmpty();
    }

    [Fact]
    public void StartMoves_ForAShardThatNeverHadALeader_IsRefused()
    {
        var cluster = CreateWithoutLeader();

        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.Empty)])).Message.Should().Contain("its initial members cannot change yet");
    }
}
