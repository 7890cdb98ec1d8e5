using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class ReportJsonTests
{
    [Fact]
    public void ReportJson_HasTypeInfoForEveryReportAndNestedRecord()
    {
        var reportTypes = typeof(Report).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Report)) && !type.IsAbstract)
            .ToArray();
        var nestedTypes = reportTypes.SelectMany(report => report.GetNestedTypes(System.Reflection.BindingFlags.NonPublic))
            .Where(type => type.IsNestedAssembly);

        reportTypes.Should().NotBeEmpty();
        reportTypes.Concat(nestedTypes).Where(type => ReportJson.Default.GetTypeInfo(type) is null)
            .Should().BeEmpty("each report type needs a [JsonSerializable] line in ReportJson.cs");
    }
}
