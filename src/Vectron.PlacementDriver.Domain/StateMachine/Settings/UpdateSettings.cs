using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Settings;

/// <summary>
/// Changes some settings. If any value is out of bounds, the whole command is rejected with a message that names all
/// such values. The outcome's id is the new revision, or 0 if nothing changed. The newest
/// <see cref="MaxHistoryEntries"/> changes are kept with their time and author.
/// </summary>
/// <param name="Values">The new values. Each setting may appear only once.</param>
/// <param name="By">Who makes the change, at most <see cref="TextRule.MaxBytes"/> bytes; may be empty.</param>
public sealed record UpdateSettings(ImmutableArray<SettingValue> Values, string By = "") : Command
{
    /// <summary>The maximum number of entries in the settings history. The oldest are evicted first.</summary>
    public const int MaxHistoryEntries = 100;

    /// <summary>Returns what the command would change, in the order of <see cref="SettingCatalog"/>. The command must be valid.</summary>
    /// <param name="settings">The current settings.</param>
    public ImmutableArray<SettingChange> GetChanges(ClusterSettings settings)
    {
        var changes = ImmutableArray.CreateBuilder<SettingChange>();
        var valuesInCatalogOrder = SettingCatalog.All.Join(
            Values,
            setting => setting.Name,
            value => value.Name,
            (setting, value) => (setting, value.Value),
            StringComparer.Ordinal);
        foreach (var (setting, value) in valuesInCatalogOrder)
        {
            if (setting.IsChangedBy(settings, value))
            {
                changes.Add(new SettingChange(setting.Name, setting.Read(settings), value));

                // The default of a later setting may depend on this one.
                settings = setting.WithValue(settings, value);
            }
        }

        return changes.ToImmutable();
    }

    /// <inheritdoc/>
    public override string? Validate() => SettingsRule.Validate(Values) ?? TextRule.Validate("by", By);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Values.IsDefaultOrEmpty
        ? FeatureLevels.First
        : Values.Max(value => SettingCatalog.Find(value.Name)?.SinceFeatureLevel ?? FeatureLevels.First);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var changes = GetChanges(draft.Settings);
        if (changes.IsEmpty)
        {
            return CommandOutcome.Accepted();
        }

        var settings = changes.Aggregate(
            draft.Settings, (settings, change) => SettingCatalog.Find(change.Name)!.WithValue(settings, change.To));
        return CommandOutcome.Accepted((ulong)draft.ChangeSettings(settings, changes, By));
    }
}
