namespace Vectron.PlacementDriver.Server.Tests.Settings;

public sealed class MaxFeatureLevelTests
{
    [Fact]
    public void Level_ThatIsNotServed_IsRefused() =>
        TestSettingsReader.Read("-max-feature-level 10").Errors.Should().Contain("from 11 to");

    [Fact]
    public void OldestServedLevel_IsAccepted() =>
        TestSettingsReader.Read("-max-feature-level 11").Options.MaxFeatureLevel.Should().Be(11);
}
