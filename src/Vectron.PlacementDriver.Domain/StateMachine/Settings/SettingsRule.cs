using System.Globalization;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Settings;

/// <summary>Validates the cluster's settings.</summary>
public static class SettingsRule
{
    /// <summary>Validates all settings.</summary>
    /// <returns>A message that names each invalid setting, its value and its bounds; null when all are valid.</returns>
    public static string? Validate(ClusterSettings settings) => JoinErrors(
        SettingCatalog.All.Select(setting => Validate(setting, setting.Read(settings))));

    /// <summary>Validates new values for some settings.</summary>
    /// <returns>A message that names each invalid value; null when all are valid.</returns>
    public static string? Validate(IReadOnlyCollection<SettingValue> values)
    {
        var seenNames = new SortedSet<string>(StringComparer.Ordinal);
        // An empty list is an error: the caller must specify at least one setting.
        return values.Count == 0
            ? "no setting is named: at least one name and value are needed"
            : JoinErrors(values.Select(value =>
                !seenNames.Add(value.Name) ? $"setting {QuotedText.Of(value.Name)} is named twice"
                : SettingCatalog.Find(value.Name) is { } setting ? ValidateNewValue(setting, value.Value)
                : $"setting {QuotedText.Of(value.Name)} does not exist"));
    }

    private static string? ValidateNewValue(SettingDefinition setting, long value) =>
        setting.DerivedDefault is not null && value == SettingDefinition.FollowDefault ? null : Validate(setting, value);

    private static string? Validate(SettingDefinition setting, long value) =>
        value < setting.Lowest || value > setting.Highest
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{setting.Name} {value} must be from {setting.Lowest} to {setting.Highest}")
            : setting.OddOnly && value % 2 == 0
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"{setting.Name} {value} must be odd: an even number of replicas adds no safety")
                : null;

    private static string? JoinErrors(IEnumerable<string?> results)
    {
        var errors = results.Where(error => error is not null).ToList();
        return errors.Count == 0 ? null : string.Join("; ", errors);
    }
}
