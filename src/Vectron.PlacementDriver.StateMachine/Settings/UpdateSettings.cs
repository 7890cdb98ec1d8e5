using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Settings;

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

    /// <summary>Returns what the valid command would change, in the order of <see cref="SettingCatalog"/>.</summary>
    /// <param name="settings">The current settings.</param>
    /// <param name="featureLevel">The cluster's feature level, on which a default may depend.</param>
    public ImmutableArray<SettingChange> GetChanges(ClusterSettings settings, int featureLevel) =>
        Evaluate(settings, featureLevel).Changes;

    /// <summary>Returns what the valid command would change at the newest feature level.</summary>
    public ImmutableArray<SettingChange> GetChanges(ClusterSettings settings) =>
        GetChanges(settings, FeatureLevels.Newest);

    private (ClusterSettings Settings, ImmutableArray<SettingChange> Changes) Evaluate(
        ClusterSettings settings, int featureLevel)
    {
        var changes = ImmutableArray.CreateBuilder<SettingChange>();
        foreach (var setting in SettingCatalog.AtLevel(featureLevel))
        {
            var requested = Values.FirstOrDefault(value => value.Name == setting.Name);
            if (requested is not null && IsChange(setting, settings, requested.Value, featureLevel))
            {
                changes.Add(new SettingChange(setting.Name, From: setting.Read(settings), To: requested.Value));

                // The default of a later setting may depend on this setting.
                settings = setting.WithValue(settings, requested.Value);
            }
        }

        return (settings, changes.ToImmutable());
    }

    /// <inheritdoc/>
    public override string? Validate() => SettingsRule.Validate(Values) ?? TextRule.Validate("by", By);

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        Values.IsDefaultOrEmpty ? FeatureLevels.First : Values.Max(GetFeatureLevelOfSetting);

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var (settings, changes) = Evaluate(draft.Settings, draft.FeatureLevel);
        if (changes.IsEmpty)
        {
            return CommandOutcome.Accepted();
        }

        var revision = draft.ChangeSettings(settings, changes, By);
        return CommandOutcome.Accepted((ulong)revision);
    }

    private static bool IsChange(SettingDefinition setting, ClusterSettings settings, long value, int featureLevel)
    {
        // The value that is shown can be set again without fixing a setting that follows its derived default.
        var isShownValue = featureLevel >= Level12.QuietRepeats && setting.Read(settings) == value;
        return !isShownValue && setting.IsChangedBy(settings, value);
    }

    private static int GetFeatureLevelOfSetting(SettingValue value) =>
        SettingCatalog.Find(value.Name)?.SinceFeatureLevel ?? FeatureLevels.First;
}
