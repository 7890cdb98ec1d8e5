using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// The value of every setting. Each value comes from the first of these sources that provides one: a command-line flag,
/// an environment variable, appsettings.json, or the setting's default.
/// </summary>
internal sealed class SettingValues
{
    private readonly ImmutableDictionary<Setting, RawSettingValue> values;
    private readonly Func<string, string?> getVariable;

    private SettingValues(ImmutableDictionary<Setting, RawSettingValue> values, Func<string, string?> getVariable, ImmutableArray<string> unknownKeys)
    {
        this.values = values;
        this.getVariable = getVariable;
        UnknownKeys = unknownKeys;
    }

    /// <summary>Keys in the appsettings section that are not settings.</summary>
    public ImmutableArray<string> UnknownKeys { get; }

    /// <summary>The settings that appsettings.json gives as a list or an object, and that nothing overrides.</summary>
    public ImmutableArray<Setting> Nested { get; private init; }

    /// <summary>The value of a setting.</summary>
    public RawSettingValue this[Setting setting] => values[setting];

    /// <summary>
    /// Returns the value of the environment variable that the original Go driver uses for this setting. Returns null
    /// if that variable is not set, or if the setting was given explicitly.
    /// </summary>
    public string? FindGoValue(Setting setting)
    {
        if (values[setting].IsExplicit || setting.GoVariableName is null)
        {
            return null;
        }

        var text = getVariable(setting.GoVariableName)?.Trim();
        return string.IsNullOrEmpty(text) ? null : text;
    }

    /// <summary>Merges the sources.</summary>
    /// <param name="flags">The values from the command line, keyed by flag name.</param>
    /// <param name="getVariable">Returns the value of an environment variable, or null if it is not set.</param>
    /// <param name="section">The section <see cref="NodeSettings.Section"/> of appsettings.json.</param>
    public static SettingValues Merge(
        IReadOnlyDictionary<string, string> flags, Func<string, string?> getVariable, IConfigurationSection section)
    {
        var values = NodeSettings.All.ToImmutableDictionary(setting => setting, ReadValue);

        var knownKeys = NodeSettings.All.Select(setting => setting.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var givenKeys = section.GetChildren().Select(child => child.Key);
        var unknownKeys = givenKeys.Where(key => !knownKeys.Contains(key)).ToImmutableArray();
        return new SettingValues(values, getVariable, unknownKeys) { Nested = [.. NodeSettings.All.Where(IsNested)] };

        bool IsNested(Setting setting) =>
            !values[setting].IsExplicit && section.GetSection(setting.Key).GetChildren().Any();

        RawSettingValue ReadValue(Setting setting)
        {
            if (flags.TryGetValue(setting.Flag, out var flag))
            {
                return new RawSettingValue(setting, flag, SettingSource.CommandLine);
            }

            if (getVariable(setting.Variable) is { } variable)
            {
                return new RawSettingValue(setting, variable, SettingSource.Environment);
            }

            if (section[setting.Key] is { } entry)
            {
                return new RawSettingValue(setting, entry, SettingSource.AppSettings);
            }

            return new RawSettingValue(setting, setting.Default, SettingSource.Default);
        }
    }
}
