using Vectron.PlacementDriver.Replication.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Upgrades;

public sealed class LevelChoiceTests
{
    [Theory]
    [InlineData(14, 14)]
    [InlineData(14, 14, 14, 14)]
    [InlineData(13, 14, 14, 13)]
    [InlineData(13, 14, 14, 0)]
    [InlineData(13, 14, 13, 12)]
    [InlineData(13, 14, 14, 14, 4, 0)]
    [InlineData(0, 14, 12, 12)]
    [InlineData(0, 14, 0, 12)]
    [InlineData(0, 14, 14, 12, 12)]
    [InlineData(0)]
    public void Choose_NeedsAMajorityForLevel13AndEveryMemberAboveIt(int expected, params int[] levels) =>
        LevelChoice.Choose([.. levels]).Should().Be(expected);
}
