using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Settings;

/// <summary>Tests how settings stay compatible with the first feature level.</summary>
public sealed class SettingFeatureLevelTests
{
    [Fact]
    public void GetRequiredFeatureLevel_NoSettings_IsTheFirst() =>
        new UpdateSettings([]).GetRequiredFeatureLevel().Should().Be(FeatureLevels.First);

    [Fact]
    public void GetRequiredFeatureLevel_UnknownSetting_IsTheFirst() =>
        new UpdateSettings([new SettingValue("unknown", 1)]).GetRequiredFeatureLevel().Should().Be(FeatureLevels.First);

    [Fact]
    public void WithValue_DefaultOfALaterSetting_StoresNull()
    {
        var changed = new ClusterSettings { NewcomerWaitMs = 1 };

        var reset = SettingCatalog.Find("newcomer_wait_ms")!.WithValue(changed, NewWorkerWait.DefaultMs);

        reset.NewcomerWaitMs.Should().BeNull();
    }
}
