using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The value of every setting, from the source with the highest priority: flag, environment, appsettings, default.</summary>
internal sealed class SettingValues
{
    private readonly ImmutableDictionary<Setting, GivenSetting> values;
    private readonly Func<string, string?> environment;

    private SettingValues(ImmutableDictionary<Setting, GivenSetting> values, Func<string, string?> environment, ImmutableArray<string> unknownKeys)
    {
        this.values = values;
        this.environment = environment;
        UnknownKeys = unknownKeys;
    }

    /// <summary>Keys in the appsettings section that are not settings.</summary>
    public ImmutableArray<string> UnknownKeys { get; }

    /// <summary>The value of a setting.</summary>
    public GivenSetting this[Setting setting] => values[setting];

    /// <summary>
    /// The value of the Go driver's variable for a setting that was not given; null if the variable is unset.
    /// </summary>
    public string? FindGoValue(Setting setting) =>
        !values[setting].IsExplicit && setting.GoVariable is { } name && environment(name)?.Trim() is { Length: > 0 } text ? text : null;

    /// <summary>Merges the sources.</summary>
    /// <param name="flags">Values by flag, from the command line.</param>
    /// <param name="environment">The value of an environment variable, null when it is not set.</param>
    /// <param name="section">The section <see cref="NodeSettings.Section"/> of appsettings.json.</param>
    public static SettingValues Merge(
        IReadOnlyDictionary<string, string> flags, Func<string, string?> environment, IConfigurationSection section)
    {
        var values = NodeSettings.All.ToImmutableDictionary(setting => setting, setting =>
            flags.TryGetValue(setting.Flag, out var flag) ? new GivenSetting(setting, flag, SettingSource.CommandLine)
            : environment(setting.Variable) is { } variable ? new GivenSetting(setting, variable, SettingSource.Environment)
            : section[setting.Key] is { } key ? new GivenSetting(setting, key, SettingSource.AppSettings)
            : new GivenSetting(setting, setting.Default, SettingSource.Default));

        var known = NodeSettings.All.Select(setting => setting.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new SettingValues(
            values, environment, [.. section.GetChildren().Select(child => child.Key).Where(key => !known.Contains(key))]);
    }
}
