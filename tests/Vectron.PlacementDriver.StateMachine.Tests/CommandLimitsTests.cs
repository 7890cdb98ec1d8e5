using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests;

/// <summary>A node checks the feature level of a command before it proposes the command.</summary>
public sealed class CommandLimitsTests
{
    [Fact]
    public void CheckFeatureLevel_CommandOfALaterLevel_IsRejectedUnlessItRaisesTheLevel()
    {
        var firstLevel = PlacementSnapshot.Empty;

        new DeleteCollection("docs").CheckFeatureLevel(firstLevel).Should().BeNull();
        new RaiseFeatureLevel(FeatureLevels.Newest).CheckFeatureLevel(firstLevel).Should().BeNull();
        new MarkCopies(1, [1]).CheckFeatureLevel(firstLevel)!.Reason.Should().Be(RejectionReason.FailedPrecondition);
    }
}
