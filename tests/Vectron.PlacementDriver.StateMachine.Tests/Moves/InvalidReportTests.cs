using Vectron.PlacementDriver.StateMachine.Moves;
using static Vectron.PlacementDriver.Testing.States.MoveScenario;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Tests that a single invalid report from a worker does not block a move forever.</summary>
public sealed class InvalidReportTests
{
    [Theory]
    [InlineData(ulong.MaxValue)]
    [InlineData((1UL << 48) + 1)]
    public void MembershipReport_WithAnImplausibleChangeId_IsIgnoredAndTheNextReportIsAccepted(ulong configChangeId)
    {
        var cluster = CreateInAddingPhase();
        SendHeartbeat(cluster, 2, epoch: 2);

        SendHeartbeat(cluster, 2, epoch: 2, members: [1, 2, 3, 4], configChangeId: configChangeId);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        SendHeartbeat(cluster, 2, epoch: 2, members: [1, 2, 3, 4], configChangeId: 7);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
        cluster.Shard(1).ConfigChangeId.Should().Be(7);
    }

    [Theory]
    [InlineData(ulong.MaxValue)]
    [InlineData(1UL << 63)]
    [InlineData(1UL << 40)]
    public void ProgressReport_WithOneWrongIndex_DoesNotBlockTheMove(ulong wrongIndex)
    {
        var cluster = CreateInCatchingUpPhase();
        SendHeartbeat(cluster, 2, epoch: 2, index: 100);
        SendHeartbeat(cluster, 3, epoch: 2, index: wrongIndex);
        SendHeartbeat(cluster, 4, epoch: 2, index: 100);

        SendHeartbeat(cluster, 3, epoch: 2, index: 100);
        SendHeartbeat(cluster, 4, epoch: 2, index: 100);
        SendHeartbeat(cluster, 4, epoch: 2, index: 100);

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
    }
}
