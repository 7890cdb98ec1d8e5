namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>The old and new value of a changed setting.</summary>
/// <param name="Name">The setting's name.</param>
/// <param name="From">The old value.</param>
/// <param name="To">The new value.</param>
public sealed record SettingChange(string Name, long From, long To);
