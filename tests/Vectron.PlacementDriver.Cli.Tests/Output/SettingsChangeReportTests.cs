using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class SettingsChangeReportTests
{
    [Theory]
    [InlineData("replication_factor", "*Existing collections keep*placement set COLLECTION --replication-factor 3*")]
    [InlineData("shards_per_collection", "*Existing collections keep their shards*")]
    [InlineData("max_workers", "max_workers: 1 -> 3\nchanged, revision 7\n")]
    public void Change_OfADefaultForNewCollections_SaysThatExistingOnesStay(string name, string pattern)
    {
        var report = new SettingsChangeReport(DryRun: false, Revision: 7, [new(name, From: 1, To: 3)]);

        CommandOutput.Format(report, asJson: false).ReplaceLineEndings("\n").Should().Match(pattern);
    }

    [Theory]
    [InlineData("disk_high_water_milli_percent", 95_000, "95 %")]
    [InlineData("disk_high_water_milli_percent", 9_500, "9.5 %")]
    [InlineData("load_tolerance_percent", 25, "25 %")]
    [InlineData("down_after_ms", 5_400_000, "1 h 30 min")]
    [InlineData("down_after_ms", 3_600, "3 s 600 ms")]
    [InlineData("forgotten_after_ms", 2_592_000_000, "30 d")]
    [InlineData("split_mebibytes", 2_048, "2 GiB")]
    [InlineData("split_mebibytes", 0, "off")]
    [InlineData("trust_replicas", 1, "on")]
    [InlineData("suspect_after_ms", 0, "the default")]
    public void Change_ShowsTheValueInTheUsualUnit(string name, long value, string expected)
    {
        var report = new SettingsChangeReport(DryRun: false, Revision: 7, [new(name, From: 1, value)]);

        CommandOutput.Format(report, asJson: false).Should().StartWith($"{name}: 1 -> {value} ({expected})");
    }

    [Fact]
    public void Change_ShowsTheWarnings()
    {
        var response = new UpdateSettingsResponse
        {
            Changes = { new SettingChange { Name = "max_moves", From = 2, To = 1 } },
            Warnings = { "A risk." },
        };

        CommandOutput.Format(SettingsChangeReport.Of(response, dryRun: false), asJson: false)
            .Should().Contain("warning: A risk.");
    }
}
