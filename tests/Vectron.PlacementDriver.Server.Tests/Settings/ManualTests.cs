using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Checks that the tables in the manual list every setting and exit code.</summary>
public sealed class ManualTests
{
    private const string ConfigurationPage = "reference/configuration.md";
    private const string NodesPage = "operate/nodes.md";

    public static TheoryData<string> Flags => [.. NodeSettings.All.Select(setting => setting.Flag)];

    public static TheoryData<string> ClusterSettingNames => [.. SettingCatalog.All.Select(setting => setting.Name)];

    public static TheoryData<int> ExitCodes => [.. Enum.GetValues<ServerExitCode>().Select(code => (int)code)];

    [Theory]
    [MemberData(nameof(Flags))]
    public void FlagTable_EverySetting_HasItsNamesAndDefault(string flag)
    {
        var setting = NodeSettings.Find(flag)!;
        var expectedDefault = setting.Default.Length == 0 ? "" : $"`{setting.Default}`";

        ReadTableRows(ConfigurationPage).Should().ContainSingle(cells => cells[0] == $"`-{flag}`")
            .Which.Take(3).Should().Equal($"`-{flag}`", $"`{setting.Variable}`", expectedDefault);
        setting.Key.Should().Be(
            string.Concat(flag.Split('-').Select(word => char.ToUpperInvariant(word[0]) + word[1..])),
            "the manual says that a key is the flag's name in Pascal case");
    }

    [Theory]
    [MemberData(nameof(ClusterSettingNames))]
    public void ClusterSettingTable_EverySetting_HasItsDefaultAndBounds(string name)
    {
        var setting = SettingCatalog.Find(name)!;

        ReadTableRows(ConfigurationPage).Should().ContainSingle(cells => cells[0] == $"`{name}`").Which.Skip(1).Take(3).Should().Equal(
            $"{setting.GetDefault(ClusterSettings.OfNewCluster)}", $"{setting.Lowest}", $"{setting.Highest}");
    }

    [Theory]
    [MemberData(nameof(ExitCodes))]
    public void ExitCodeTable_EveryCode_IsExplained(int code) =>
        ReadTableRows(NodesPage).Should().ContainSingle(cells => cells[0] == $"{code}").Which[1].Should().NotBeEmpty();

    private static IEnumerable<string[]> ReadTableRows(string page) => File
        .ReadLines(Path.Combine(Repository.Root, "docs", page))
        .Where(line => line.StartsWith("| ", StringComparison.Ordinal))
        .Select(line => line.Trim().Trim('|').Split('|', StringSplitOptions.TrimEntries));
}
