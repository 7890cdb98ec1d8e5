using Vectron.PlacementDriver.Replication.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Upgrades;

public sealed class LevelChoiceTests
{
    [Theory]
    [InlineData(13, 13)]
    [InlineData(13, 13, 13, 13)]
    [InlineData(12, 13, 13, 12)]
    [InlineData(12, 13, 13, 0)]
    [InlineData(12, 13, 12, 11)]
    [InlineData(12, 13, 13, 13, 4, 0)]
    [InlineData(0, 13, 11, 11)]
    [InlineData(0, 13, 0, 11)]
    [InlineData(0, 13, 13, 11, 11)]
    [InlineData(0)]
    public void Choose_NeedsAMajorityForLevel12AndEveryMemberAboveIt(int expected, params int[] levels) =>
        LevelChoice.Choose([.. levels]).Should().Be(expected);
}
