using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Tests;

public sealed class ReportJsonTests
{
    [Fact]
    public void Reports_WithTheirNestedRecords_AllHaveGeneratedJson()
    {
        var reports = typeof(Report).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Report)) && !type.IsAbstract)
            .ToArray();
        var nested = reports.SelectMany(report => report.GetNestedTypes(System.Reflection.BindingFlags.NonPublic))
            .Where(type => type.IsNestedAssembly);

        reports.Should().NotBeEmpty();
        reports.Concat(nested).Where(type => ReportJson.Default.GetTypeInfo(type) is null)
            .Should().BeEmpty("each report type needs a [JsonSerializable] line in ReportJson.cs");
    }
}
