using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Feature level 3 never removes the last complete copy of a shard that may have vectors.</summary>
public sealed class Level3CopyRuleTests
{
    private const ulong SourceId = 1;
    private const ulong TargetId = 3;

    private readonly TestCluster cluster = TestCluster.WithOneShard(featureLevel: Level4.ProvenRemovals - 1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LastCompleteCopy_InAMoveWithATarget_WaitsForTheTarget(bool isRollBack) =>
        FindObstacle(TargetId, isRollBack, completeIds: [SourceId])
            .Should().Be(MessageCode.NewCopyIncomplete.With(TargetId, 1));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LastCompleteCopy_InAMoveWithoutATarget_Stays(bool isRollBack) =>
        FindObstacle(targetId: 0, isRollBack, completeIds: [SourceId]).Should().Be(MessageCode.CopyUnproven.With(1));

    [Fact]
    public void RollBack_WithAnotherCompleteCopy_HasNoObstacle() =>
        FindObstacle(targetId: 0, isRollBack: true, completeIds: [SourceId, 2]).Should().BeNull();

    private CodedMessage? FindObstacle(ulong targetId, bool isRollBack, ulong[] completeIds)
    {
        // No initial member is left, so nobody can tell whether the shard was ever written.
        var shard = cluster.Shard(1) with { BootstrapMembers = [7, 8, 9], CompleteCopies = [.. completeIds] };
        var move = new ShardMove
        {
            Kind = MoveKind.Rebalance,
            Phase = MovePhase.CatchingUp,
            SourceId = SourceId,
            TargetId = targetId,
            IsRollBack = isRollBack,
            Reason = CodedMessage.FromText("test"),
            StartedUnixMs = cluster.UnixMs,
            PhaseSinceUnixMs = cluster.UnixMs,
            DeadlineUnixMs = long.MaxValue,
        };
        var state = cluster.Current with { Settings = cluster.Current.Settings with { TrustReplicas = null } };
        return state.CopyRules.FindObstacleToLeaving(state, shard, move);
    }
}
