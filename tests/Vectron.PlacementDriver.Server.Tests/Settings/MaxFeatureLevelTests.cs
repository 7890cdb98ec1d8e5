namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class MaxFeatureLevelTests
{
    [Fact]
    public void Level_ThatIsNotServed_IsRefused() =>
        TestSettingsReader.Read("-max-feature-level 12").Errors.Should().Contain("from 13 to");

    [Fact]
    public void OldestServedLevel_IsAccepted() =>
        TestSettingsReader.Read("-max-feature-level 13").Options.MaxFeatureLevel.Should().Be(13);
}
