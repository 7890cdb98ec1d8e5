using System.CommandLine;
using Vectron.PlacementDriver.Simulator.CommandLine;

var root = new RootCommand("Simulated workers and gateways, and replays of recorded traffic, for the placement driver")
{
    new SimulateCommand().Build(),
    new ServeCommand().Build(),
    new ReplayCommand().Build(),
};

var parsed = root.Parse(args);
return parsed.Errors.Count > 0
    ? await WrongUsageAsync(parsed)
    : await parsed.InvokeAsync();

static async Task<int> WrongUsageAsync(ParseResult parsed)
{
    await parsed.InvokeAsync();
    return SimulatorExitCode.WrongUsage;
}
