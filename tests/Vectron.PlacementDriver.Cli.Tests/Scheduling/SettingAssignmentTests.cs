using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Commands.Cluster;

namespace Vectron.PlacementDriver.Cli.Tests.Scheduling;

public sealed class SettingAssignmentTests
{
    [Theory]
    [InlineData("trust_replicas=true", 1L)]
    [InlineData("reserve_spare_worker=FALSE", 0L)]
    [InlineData("disk_high_water_milli_percent=90%", 90_000L)]
    [InlineData("disk_high_water_milli_percent=92.5%", 92_500L)]
    [InlineData("load_tolerance_percent=90%", 90L)]
    [InlineData("down_after_ms=2m", 120_000L)]
    [InlineData("max_moves=default", null)]
    public void Value_IsConvertedToTheSettingsUnit(string text, long? expected) =>
        SettingAssignment.Parse(text).Value.Should().Be(expected);

    [Theory]
    [InlineData("max_moves=true", "a whole number or 'default'")]
    [InlineData("max_moves=90%", "a whole number or 'default'")]
    [InlineData("load_tolerance_percent=90.5%", "a percentage like 90%")]
    [InlineData("load_tolerance_percent=%", "a percentage like 90%")]
    [InlineData("hot_shard_percent=99999999999999999999999999%", "a percentage like 90%")]
    [InlineData("trust_replicas=maybe", "true, false")]
    [InlineData("=1", "must be name=value")]
    public void Value_ThatDoesNotFitTheSetting_IsRefused(string text, string expected) =>
        Assert.Throws<UsageException>(() => SettingAssignment.Parse(text)).Message.Should().Contain(expected);
}
