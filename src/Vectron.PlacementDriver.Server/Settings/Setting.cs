namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// A node setting. Each setting has three names: a flag, an environment variable and an appsettings key.
/// </summary>
/// <param name="Flag">The flag name without leading dashes, for example <c>grpc-addr</c>.</param>
/// <param name="Default">The default value as text; empty if there is none or it depends on other settings.</param>
/// <param name="Description">One line for <c>-help</c>.</param>
/// <param name="IsSwitch">
/// Whether the flag may be given without a value. For example, both <c>-insecure</c> and <c>-insecure=false</c> work.
/// </param>
/// <param name="Kind">What the value is.</param>
internal sealed record Setting(
    string Flag, string Default, string Description, bool IsSwitch = false, SettingKind Kind = SettingKind.Other)
{
    /// <summary>The name of the environment variable, for example <c>VECTRON_PD_GRPC_ADDR</c>.</summary>
    public string Variable { get; } = NodeSettings.VariablePrefix + Flag.Replace('-', '_').ToUpperInvariant();

    /// <summary>
    /// The environment variable that the earlier Go driver used for this setting, read as a fallback; null for none.
    /// </summary>
    public string? GoVariableName { get; init; }

    /// <summary>The key in the appsettings section <c>PlacementDriver</c>, for example <c>GrpcAddr</c>.</summary>
    public string Key { get; } = string.Concat(Flag.Split('-').Select(Capitalize));

    private static string Capitalize(string word) => char.ToUpperInvariant(word[0]) + word[1..];
}
