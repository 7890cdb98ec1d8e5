using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>Defines one cluster setting. All settings are integers.</summary>
/// <param name="Name">The name for operators and messages, for example <c>max_workers</c>. It is persisted: never rename it.</param>
/// <param name="Unit">The unit of the value.</param>
/// <param name="Lowest">The lowest value that is allowed.</param>
/// <param name="Highest">The highest value that is allowed.</param>
/// <param name="Description">A human-readable description, without the bounds.</param>
/// <param name="Read">Reads the value from the settings.</param>
/// <param name="WithValue">Returns a copy of the settings with a new value, which the caller has validated.</param>
public sealed record SettingDefinition(
    string Name,
    SettingUnit Unit,
    long Lowest,
    long Highest,
    string Description,
    Func<ClusterSettings, long> Read,
    Func<ClusterSettings, long, ClusterSettings> WithValue)
{
    /// <summary>Whether only odd values are allowed.</summary>
    public bool OddOnly { get; init; }

    /// <summary>
    /// The lowest feature level at which the setting can be changed. Below that level, its property in
    /// <see cref="ClusterSettings"/> must stay null.
    /// </summary>
    public int SinceFeatureLevel { get; init; } = FeatureLevels.First;

    /// <summary>
    /// Computes the default from settings that come earlier in the catalog; null if the default is a constant. For
    /// example, <c>suspect_after_ms</c> grows with <c>unhealthy_after_ms</c> until an operator sets it.
    /// </summary>
    internal Func<ClusterSettings, long>? DerivedDefault { get; init; }

    /// <summary>
    /// The value that makes a setting follow its <see cref="DerivedDefault"/> again. It is outside the bounds, but
    /// valid for such a setting.
    /// </summary>
    internal const long ResetToDerivedDefault = 0;

    /// <summary>
    /// The default that the raise of the feature level has stored; null if the first one still holds.
    /// </summary>
    internal long? RaisedDefault { get; init; }

    /// <summary>The value that the setting has if nobody has changed it.</summary>
    public long GetDefault(ClusterSettings settings) =>
        DerivedDefault?.Invoke(settings) ?? RaisedDefault ?? Read(ClusterSettings.OfNewCluster);

    /// <summary>Whether setting this value would change the settings.</summary>
    internal bool IsChangedBy(ClusterSettings settings, long value)
    {
        if (DerivedDefault is null)
        {
            return Read(settings) != value;
        }

        // An explicit value stops the setting from following its derived default. That is a change even if Read
        // returns the same number as before, so the whole records are compared.
        return WithValue(settings, value) != settings;
    }

    /// <summary>Whether the setting is at its default, so that resetting it would change nothing.</summary>
    internal bool IsDefault(ClusterSettings settings)
    {
        var valueThatResets = DerivedDefault is null ? GetDefault(settings) : ResetToDerivedDefault;
        return !IsChangedBy(settings, valueThatResets);
    }
}
