using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Demo;

/// <summary>Says how to run the programs that were built with the demo, without the user's own settings.</summary>
internal static class BuiltPrograms
{
    // The runtime is in shared/Microsoft.NETCore.App/VERSION, below the folder of the dotnet program.
    private static readonly string Dotnet =
        Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());

    private static readonly string ServerPath = Path.Combine(AppContext.BaseDirectory, "vectron-placementdriver.dll");

    // Use vectron-pd.dll from the Cli project's output folder. The demo's output folder may lack libraries that
    // vectron-pd needs, because the demo gets them from ASP.NET Core.
    private static readonly string CliPath = Path.Combine(AppContext.BaseDirectory, "vectron-pd.dll")
        .Replace("Vectron.PlacementDriver.Demo", "Vectron.PlacementDriver.Cli", StringComparison.Ordinal);

    /// <summary>Describes a node process whose standard streams lead to the demo.</summary>
    public static ProcessStartInfo CreateNodeStartInfo(string[] flags)
    {
        var start = new ProcessStartInfo(Dotnet, [ServerPath, .. flags])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Hide the user's settings from the node. The prefix also covers the Go driver's variables, which a node reads
        // too.
        foreach (var name in FindVariables("VECTRON_"))
        {
            start.Environment.Remove(name);
        }

        // The hook ends the node if the demo is killed.
        start.Environment["DOTNET_STARTUP_HOOKS"] = typeof(StartupHook).Assembly.Location;

        // A killed node would leave the runtime's diagnostic sockets behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";

        // The tour is too short for eager optimization to pay off. tests/run explains these values.
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_TC_CallCountThreshold"] = "1000";
        return start;
    }

    /// <summary>Returns a shell command that runs <c>vectron-pd</c> from any folder.</summary>
    public static string FormatCliCommand()
    {
        // Clear the user's credentials, because they would turn TLS on. vectron-pd treats an empty variable as unset.
        var credentials = FindVariables("VECTRON_PD_TLS_").Concat(FindVariables("VECTRON_PD_TOKEN_"));
        var overrides = string.Concat(credentials.Select(name => $"{name}= "));
        return $"{overrides}dotnet {QuoteForShell(CliPath)}";
    }

    private static IEnumerable<string> FindVariables(string prefix) => Environment.GetEnvironmentVariables().Keys
        .Cast<string>()
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal));

    private static string QuoteForShell(string path)
    {
        if (path.All(IsSafeInShell))
        {
            return path;
        }

        // To write a quote inside quotes, a shell needs a closing quote, an escaped quote and an opening quote.
        var escaped = path.Replace("'", @"'\''", StringComparison.Ordinal);
        return $"'{escaped}'";
    }

    private static bool IsSafeInShell(char character) =>
        char.IsLetterOrDigit(character) || character is '/' or '.' or '-' or '_';
}
