using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Creates settings commands for tests.</summary>
internal static class UpdateSettingsExtensions
{
    extension(UpdateSettings)
    {
        /// <summary>
        /// Creates a command that applies all values in <paramref name="settings"/>, with one exception: a setting
        /// that was added after the first feature level is left out if it has its default value.
        /// </summary>
        public static UpdateSettings ForAll(ClusterSettings settings) =>
            new([.. SettingCatalog.All
                .Where(setting => setting.SinceFeatureLevel == FeatureLevels.First || !setting.IsDefault(settings))
                .Select(setting => new SettingValue(setting.Name, setting.Read(settings)))]);
    }
}
