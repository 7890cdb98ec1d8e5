using System.Text;
using Vectron.PlacementDriver.Server.Offline;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>The text that <c>-help</c> prints.</summary>
internal static class HelpText
{
    /// <summary>Renders the help, including each setting's flag, variable, appsettings key and default.</summary>
    public static string Render()
    {
        var text = new StringBuilder();
        text.Append(
            $"""
            The placement driver of the Vectron vector database: knows where every vector lives.

            Usage:
              vectron-placementdriver [-flag value | -flag=value | --flag value | --flag=value]...
              vectron-placementdriver check [the same flags]         exits with 0 if the settings and their files pass
              vectron-placementdriver healthcheck [the same flags]   exits with 0 if the node on this machine is ready
              vectron-placementdriver readmit -grpc-addr HOST:PORT NODE_ID INCARNATION
                  readmits a node that lost its data directory. That node logs its INCARNATION while it waits to be
                  readmitted. The command can be sent to any node. It exits with 0 if the node NODE_ID is a member
                  again, with 1 if not, and with 2 after a usage error
            {OfflineCommands.Usage}

            Each setting can also be given as an environment variable or in the section "{NodeSettings.Section}" of
            appsettings.json beside the program. A flag wins over the environment, and the environment wins over appsettings.


            """);
        foreach (var setting in NodeSettings.All)
        {
            AppendSetting(text, setting);
        }

        text.Append("  -version\n      Print the version and exit.\n");
        text.Append("  -help\n      Print this and exit.\n");
        text.Append("\nExit codes:\n");
        foreach (var (code, meaning) in ExitCodes)
        {
            text.Append($"  {(int)code,-4} {meaning}\n");
        }

        return text.ToString();
    }

    private static void AppendSetting(StringBuilder text, Setting setting)
    {
        var showsDefault = setting.Default.Length > 0 && !setting.IsSwitch;
        var defaultSuffix = showsDefault ? $" (default {setting.Default})" : "";
        text.Append($"  -{setting.Flag}\n");
        text.Append($"      {setting.Description}{defaultSuffix}\n");
        text.Append($"      {setting.Variable}, {setting.Key}\n");
        if (setting.GoVariableName is not null)
        {
            text.Append($"      Fallback variable, from the Go driver: {setting.GoVariableName}\n");
        }
    }

    private static readonly (ServerExitCode Code, string Meaning)[] ExitCodes =
    [
        (ServerExitCode.Ok, "stopped on request"),
        (ServerExitCode.Unexpected, "an unexpected error, or the healthcheck or readmit command failed"),
        (ServerExitCode.WrongSettings, "a setting is wrong"),
        (ServerExitCode.DataDirectoryRefused,
            "the data directory is in use, damaged, not writable or not lockable, "
            + "or belongs to another node or the Go driver"),
        (ServerExitCode.AddressUnavailable, "an address to listen on is in use or does not belong to this machine"),
        (ServerExitCode.ShutdownTimedOut, "in-flight work did not finish within -shutdown-timeout"),
        (ServerExitCode.Broken, "the log or the state machine failed"),
        (ServerExitCode.Interrupted, "a second signal forced an immediate stop"),
    ];
}
