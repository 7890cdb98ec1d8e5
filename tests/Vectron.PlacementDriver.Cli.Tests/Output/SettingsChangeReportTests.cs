using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;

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
}
