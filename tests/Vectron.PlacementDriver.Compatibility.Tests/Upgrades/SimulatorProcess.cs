using System.Diagnostics;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Runs simulated workers and a gateway during an upgrade. The simulator fails if data is lost, a request is routed to
/// the wrong worker, or a response violates the API contract.
/// </summary>
internal sealed class SimulatorProcess : IDisposable
{
    private static readonly string SimulatorPath = Path.Combine(AppContext.BaseDirectory, "vectron-simulator.dll");

    private readonly string scenarioFile = Path.GetTempFileName();
    private readonly Process process;
    private readonly Task<string> output;
    private readonly Task<string> errorOutput;

    /// <param name="scenario">The content of a simulator scenario file.</param>
    /// <param name="addresses">The addresses of the driver's nodes.</param>
    public SimulatorProcess(string scenario, IEnumerable<string> addresses)
    {
        File.WriteAllText(scenarioFile, scenario);
        process = Process.Start(new ProcessStartInfo(
            "dotnet", [SimulatorPath, "simulate", "--scenario", scenarioFile, "--address", string.Join(',', addresses)])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        output = process.StandardOutput.ReadToEndAsync();
        errorOutput = process.StandardError.ReadToEndAsync();
    }

    /// <summary>Waits for the scenario to end and checks that it succeeded.</summary>
    public async Task AssertSucceedsAsync()
    {
        await process.WaitForExitAsync();
        process.ExitCode.Should().Be(0, "{0}\n{1}", await output, await errorOutput);
    }

    public void Dispose()
    {
        if (!process.HasExited)
        {
            process.Kill();
            process.WaitForExit();
        }

        process.Dispose();
        File.Delete(scenarioFile);
    }
}
