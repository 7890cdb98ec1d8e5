namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>A value for a setting.</summary>
/// <param name="Name">The setting's name, as listed in <see cref="SettingCatalog"/>.</param>
/// <param name="Value">The value, in the setting's unit.</param>
public sealed record SettingValue(string Name, long Value);
