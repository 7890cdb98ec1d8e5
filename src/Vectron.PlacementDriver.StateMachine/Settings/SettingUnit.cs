namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>The unit of a setting.</summary>
public enum SettingUnit
{
    /// <summary>A plain number.</summary>
    Count,

    /// <summary>Milliseconds.</summary>
    Milliseconds,
}
