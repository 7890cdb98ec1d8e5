using System.Globalization;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>Validates the cluster's settings.</summary>
internal static class SettingsRule
{
    /// <summary>Validates all settings.</summary>
    /// <returns>A message that names each invalid setting, its value and its bounds; null when all are valid.</returns>
    public static string? Validate(ClusterSettings settings) => JoinErrors(
        SettingCatalog.All.Select(setting => ValidateBounds(setting, setting.Read(settings))));

    /// <summary>Validates new values for some settings.</summary>
    /// <returns>A message that names each invalid value; null when all are valid.</returns>
    public static string? Validate(IReadOnlyCollection<SettingValue> values)
    {
        if (values.Count == 0)
        {
            return "no setting is named: at least one name and value are needed";
        }

        var seenNames = new SortedSet<string>(StringComparer.Ordinal);
        var errors = new List<string?>();
        foreach (var (name, value) in values)
        {
            var isFirstMention = seenNames.Add(name);
            var error = isFirstMention
                ? ValidateNewValue(name, value)
                : $"setting {QuotedText.Of(name)} is named twice";
            errors.Add(error);
        }

        return JoinErrors(errors);
    }

    private static string? ValidateNewValue(string name, long value)
    {
        if (SettingCatalog.Find(name) is not { } setting)
        {
            return $"setting {QuotedText.Of(name)} does not exist";
        }

        var resetsToDefault = setting.DerivedDefault is not null && value == SettingDefinition.ResetToDerivedDefault;
        return resetsToDefault ? null : ValidateBounds(setting, value);
    }

    private static string? ValidateBounds(SettingDefinition setting, long value)
    {
        if (value < setting.Lowest || value > setting.Highest)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{setting.Name} {value} must be from {setting.Lowest} to {setting.Highest}");
        }

        if (setting.OddOnly && value % 2 == 0)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{setting.Name} {value} must be odd: an even number of replicas adds no safety");
        }

        return null;
    }

    private static string? JoinErrors(IEnumerable<string?> results)
    {
        var errors = results.Where(error => error is not null).ToList();
        return errors.Count == 0 ? null : string.Join("; ", errors);
    }
}
