using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>Runs simulations in a separate process.</summary>
internal static class SimulationProcess
{
    /// <summary>Builds the command that runs this assembly with a processor count of 1.</summary>
    public static ProcessStartInfo CreateStartInfo(string[] arguments)
    {
        var startInfo = new ProcessStartInfo("dotnet", ["exec", typeof(SimulationProcess).Assembly.Location, .. arguments]);
        startInfo.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        startInfo.Environment["DOTNET_TieredPGO"] = "0";
        return startInfo;
    }

    /// <summary>Runs a range of seeds and returns the exit code and the output lines.</summary>
    public static async Task<(int ExitCode, string[] Lines)> RunSeedsAsync(int nodeCount, int firstSeed, int lastSeed)
    {
        var startInfo = CreateStartInfo(["simulate", $"{nodeCount}", $"{firstSeed}", $"{lastSeed}"]);
        startInfo.RedirectStandardOutput = true;
        using var process = Process.Start(startInfo)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }
}
