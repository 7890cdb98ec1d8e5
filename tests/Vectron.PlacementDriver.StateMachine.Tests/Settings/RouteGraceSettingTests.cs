using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Settings;

public sealed class RouteGraceSettingTests
{
    private const int Newer = Level12.LongRouteGrace;
    private const int Older = Newer - 1;

    [Theory]
    [InlineData(Older, null, 2_000, 32_000)]
    [InlineData(Older, 2_000L, 2_000, 32_000)]
    [InlineData(Older, 5_000L, 5_000, 5_000)]
    [InlineData(Older, 32_000L, 32_000, 32_000)]
    [InlineData(Newer, null, 32_000, 32_000)]
    [InlineData(Newer, 0L, 0, 0)]
    [InlineData(Newer, 2_000L, 2_000, 2_000)]
    [InlineData(Newer, 32_000L, 32_000, 32_000)]
    public void Value_IsShownAsItApplies_BeforeAndAfterTheUpgrade(int level, long? set, long beforeMs, long afterMs)
    {
        var cluster = TestCluster.WithWorkers(0, ClusterSettings.Default, level);
        if (set is { } value)
        {
            Set(cluster, value);
        }

        ShouldApplyAndShow(cluster.Current, beforeMs);
        cluster.Apply(new RaiseFeatureLevel(Newer));
        ShouldApplyAndShow(cluster.Current, afterMs);
    }

    [Theory]
    [InlineData(Older, 2_000)]
    [InlineData(Newer, 32_000)]
    public void Default_OfTheLevel_IsStoredAsUnset(int level, long defaultMs)
    {
        var cluster = TestCluster.WithWorkers(0, ClusterSettings.Default, level);

        Set(cluster, 7_000);
        Set(cluster, defaultMs);

        cluster.Current.Settings.RouteGraceMs.Should().BeNull();
        cluster.Current.SettingsHistory.SelectMany(revision => revision.Changes).Should().Equal(
            new SettingChange("route_grace_ms", defaultMs, 7_000),
            new SettingChange("route_grace_ms", 7_000, defaultMs));
    }

    private static void Set(TestCluster cluster, long value) =>
        cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", value)])).IsAccepted.Should().BeTrue();

    private static void ShouldApplyAndShow(PlacementSnapshot state, long expectedMs)
    {
        var setting = SettingCatalog.AtLevel(state.FeatureLevel).Single(each => each.Name == "route_grace_ms");
        setting.Read(state.Settings).Should().Be(expectedMs);
        RouteGrace.GetDurationMs(state).Should().Be(expectedMs);
    }
}
