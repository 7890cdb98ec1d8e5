namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// A node setting. Each setting has three names: a flag, an environment variable and an appsettings key.
/// </summary>
/// <param name="Flag">The flag name without leading dashes, for example <c>grpc-addr</c>.</param>
/// <param name="Default">The default value as text; empty if there is none or it depends on other settings.</param>
/// <param name="Description">One line for <c>-help</c>.</param>
/// <param name="IsSwitch">Whether the value is optional, as in <c>-insecure</c> or <c>-insecure=false</c>.</param>
internal sealed record Setting(string Flag, string Default, string Description, bool IsSwitch = false)
{
    /// <summary>The name of the environment variable, for example <c>VECTRON_PD_GRPC_ADDR</c>.</summary>
    public string Variable { get; } = NodeSettings.VariablePrefix + Flag.Replace('-', '_').ToUpperInvariant();

    /// <summary>The Go driver's environment variable, used as a fallback for this setting; null for none.</summary>
    public string? GoVariableName { get; init; }

    /// <summary>The key in the appsettings section <c>PlacementDriver</c>, for example <c>GrpcAddr</c>.</summary>
    public string Key { get; } =
        string.Concat(Flag.Split('-').Select(part => char.ToUpperInvariant(part[0]) + part[1..]));
}
