using Vectron.PlacementDriver.Replication.Upgrades;

namespace Vectron.PlacementDriver.Replication.Tests.Upgrades;

public sealed class LevelChoiceTests
{
    [Theory]
    [InlineData(12, 12)]
    [InlineData(12, 12, 12, 12)]
    [InlineData(11, 12, 12, 11)]
    [InlineData(11, 12, 12, 0)]
    [InlineData(11, 12, 11, 10)]
    [InlineData(11, 12, 12, 12, 4, 0)]
    [InlineData(0, 12, 10, 10)]
    [InlineData(0, 12, 0, 10)]
    [InlineData(0, 12, 12, 10, 10)]
    [InlineData(0)]
    public void Choose_NeedsAMajorityForLevel11AndEveryMemberAboveIt(int expected, params int[] levels) =>
        LevelChoice.Choose([.. levels]).Should().Be(expected);
}
