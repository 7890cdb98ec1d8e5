namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The value given for a setting, not yet validated.</summary>
internal readonly record struct RawSettingValue(Setting Setting, string Text, SettingSource Source)
{
    /// <summary>The name of the flag, variable or key that supplied the value.</summary>
    public string Name => Source switch
    {
        SettingSource.Environment => Setting.Variable,
        SettingSource.AppSettings => $"{NodeSettings.Section}:{Setting.Key} in appsettings.json",
        _ => "-" + Setting.Flag,
    };

    /// <summary>Whether the operator set the value, as opposed to a default.</summary>
    public bool IsExplicit => Source != SettingSource.Default;
}
