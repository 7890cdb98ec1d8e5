using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Settings;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// The <c>check</c> subcommand. It makes those checks of a start that need neither a port nor the data directory's
/// lock, and writes nothing. So it can run beside the node.
/// </summary>
internal static class SettingsCheckCommand
{
    /// <summary>The subcommand's name.</summary>
    public const string Name = "check";

    /// <summary>Checks the files that valid settings name, and prints the outcome.</summary>
    /// <param name="options">The settings, whose values are valid.</param>
    /// <param name="warnings">What a node would log about them.</param>
    /// <param name="output">Receives the verdict.</param>
    /// <param name="error">Receives warnings and errors.</param>
    public static async Task<ServerExitCode> RunAsync(
        PlacementDriverOptions options, string[] warnings, TextWriter output, TextWriter error)
    {
        try
        {
            warnings = [.. warnings, .. NodeFolderCheck.Run(options)];
            GoDriverData.ThrowIfPresent(options);
            if (Credentials.Open(options)?.Current.MissingHost is { } host)
            {
                warnings = [.. warnings, $"the certificate does not name the advertised host {host}"];
            }
        }
        catch (Exception failure) when (failure is CredentialException or DataDirectoryException)
        {
            var reason = SecretText.HidePasswords(failure.Message);
            await error.WriteLineAsync($"{EntryPoint.ProgramName} cannot start, {reason}");
            return failure is CredentialException ? ServerExitCode.WrongSettings : ServerExitCode.DataDirectoryRefused;
        }

        foreach (var warning in warnings)
        {
            await error.WriteLineAsync($"warning: {warning}");
        }

        await output.WriteLineAsync($"the settings of node {options.NodeId} are valid");
        return ServerExitCode.Ok;
    }
}
