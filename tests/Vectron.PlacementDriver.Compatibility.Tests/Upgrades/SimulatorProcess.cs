using System.Diagnostics;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Runs simulated workers and a gateway during an upgrade. The simulator fails if data is lost, a request is routed to
/// the wrong worker, or a response violates the API contract.
/// </summary>
internal sealed class SimulatorProcess : IDisposable
{
    private static readonly string SimulatorPath = Path.Combine(AppContext.BaseDirectory, "vectron-simulator.dll");

    private readonly string scenarioFile = Path.GetTempFileName();
    private readonly string addressList;
    private readonly Process process;
    private readonly Task<string> output;
    private readonly Task<string> errorOutput;

    /// <param name="scenario">The content of a simulator scenario file.</param>
    /// <param name="addresses">The addresses of the driver's nodes.</param>
    public SimulatorProcess(string scenario, IEnumerable<string> addresses)
    {
        File.WriteAllText(scenarioFile, scenario);
        addressList = string.Join(',', addresses);
        process = Start(SimulatorPath, ["simulate", "--scenario", scenarioFile]);
        output = process.StandardOutput.ReadToEndAsync();
        errorOutput = process.StandardError.ReadToEndAsync();
    }

    public bool HasExited => process.HasExited;

    /// <summary>Waits for the scenario to end and checks that it succeeded. A failure includes the driver's view.</summary>
    public async Task AssertSucceedsAsync()
    {
        await process.WaitForExitAsync();
        var diagnosis = process.ExitCode == 0 ? "" : await RunCliAsync("doctor") + await RunCliAsync("history", "--limit", "1000");
        process.ExitCode.Should().Be(0, "{0}\n{1}\n{2}", await output, await errorOutput, diagnosis);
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

    private async Task<string> RunCliAsync(params string[] arguments)
    {
        using var cli = Start(TestedPrograms.Cli, arguments);
        return string.Concat(await Task.WhenAll(cli.StandardOutput.ReadToEndAsync(), cli.StandardError.ReadToEndAsync()));
    }

    private Process Start(string program, string[] arguments) =>
        Process.Start(new ProcessStartInfo(TestedPrograms.GetLauncher(program), [program, .. arguments, "--address", addressList])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
}
