using System.CommandLine;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.Simulator.CommandLine;

PlainConsole.Initialize();
var root = new RootCommand("Tests the placement driver with simulated workers and gateways")
{
    new SimulateCommand().Build(),
    new ServeCommand().Build(),
};

// After Ctrl+C, a run still prints its report. On a busy machine that takes longer than the default of two seconds.
var configuration = new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) };
var parsed = root.Parse(args);
if (parsed.Errors.Count > 0)
{
    // Invoking a command line that has errors only prints those errors and the usage.
    await parsed.InvokeAsync();
    return SimulatorExitCode.UsageError;
}

Terminal.IsOutputJson = parsed.GetResult("--output")?.Tokens is [{ Value: SharedOptions.JsonOutput }];
return await parsed.InvokeAsync(configuration);
