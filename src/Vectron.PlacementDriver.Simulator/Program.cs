using System.CommandLine;
using Vectron.PlacementDriver.Simulator.CommandLine;

var root = new RootCommand("Tests the placement driver with simulated workers and gateways, or with recorded traffic")
{
    new SimulateCommand().Build(),
    new ServeCommand().Build(),
    new ReplayCommand().Build(),
};

var parsed = root.Parse(args);
return parsed.Errors.Count > 0
    ? await ReportUsageErrorAsync(parsed)
    : await parsed.InvokeAsync();

static async Task<int> ReportUsageErrorAsync(ParseResult parsed)
{
    await parsed.InvokeAsync();
    return SimulatorExitCode.UsageError;
}
