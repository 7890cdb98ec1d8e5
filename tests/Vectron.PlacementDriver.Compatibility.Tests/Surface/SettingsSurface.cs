using System.Text.Json;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>Describes the names and defaults of all settings.</summary>
internal static class SettingsSurface
{
    /// <summary>Describes each node setting as a flag, an environment variable and an appsettings key.</summary>
    public static IEnumerable<(string Name, string Description)> DescribeNodeSettings() => NodeSettings.All.SelectMany(setting =>
    {
        var isDefaultNewestLevel = setting == NodeSettings.MaxFeatureLevel && setting.Default == $"{FeatureLevels.Newest}";
        var value = $"{(setting.IsSwitch ? "switch" : "value")}, by default {(isDefaultNewestLevel ? "the newest level" : $"'{setting.Default}'")}";
        return new[]
        {
            ($"flag -{setting.Flag}", value),
            ($"variable {setting.Variable}", $"-{setting.Flag}"),
            ($"appsettings {NodeSettings.Section}:{setting.Key}", $"-{setting.Flag}"),
        };
    });

    /// <summary>Describes the replicated cluster settings, which operators change by name.</summary>
    public static IEnumerable<(string Name, string Description)> DescribeClusterSettings() => SettingCatalog.All.Select(setting => (
        setting.Name,
        $"{setting.Unit}, {setting.Lowest} to {setting.Highest}{(setting.OddOnly ? ", odd" : "")}, by default {setting.GetDefault(ClusterSettings.Default)}"));

    /// <summary>Describes the structure of the appsettings.json that ships with the program.</summary>
    public static IEnumerable<(string Name, string Description)> DescribeAppSettingsFile()
    {
        using var file = JsonDocument.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "appsettings.json")));
        return [.. JsonShape.Of("appsettings.json", file.RootElement)];
    }
}
