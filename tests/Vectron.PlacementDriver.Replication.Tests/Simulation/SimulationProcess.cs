using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>Runs simulations in a separate process.</summary>
internal static class SimulationProcess
{
    /// <summary>Builds the command that runs this assembly with a processor count of 1.</summary>
    public static ProcessStartInfo StartInfo(string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", ["exec", typeof(SimulationProcess).Assembly.Location, .. arguments]);
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        start.Environment["DOTNET_TieredPGO"] = "0";
        return start;
    }

    /// <summary>Runs a range of seeds and returns the exit code and the output lines.</summary>
    public static async Task<(int ExitCode, string[] Lines)> PlayAsync(int nodes, int first, int last)
    {
        var start = StartInfo(["simulate", $"{nodes}", $"{first}", $"{last}"]);
        start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
