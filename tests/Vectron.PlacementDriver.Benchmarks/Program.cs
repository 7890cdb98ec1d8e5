using System.CommandLine;
using System.Globalization;
using BenchmarkDotNet.Running;
using Vectron.PlacementDriver.Benchmarks.Micro;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Scenarios;
using Vectron.PlacementDriver.Benchmarks.Security;

switch (args)
{
    case ["micro", .. var rest]:
        // Pass the arguments to BenchmarkDotNet, which handles --filter, --list, --job and so on.
        BenchmarkSwitcher.FromAssembly(typeof(MicrobenchmarkConfig).Assembly).Run(rest, new MicrobenchmarkConfig());
        return 0;
    case ["empty-call", var port]:
        await EmptyCallServer.RunAsync(int.Parse(port, CultureInfo.InvariantCulture));
        return 0;
    case ["search-worker", var port, var nodeAddress]:
        await SearchWorker.RunAsync(int.Parse(port, CultureInfo.InvariantCulture), nodeAddress);
        return 0;
    case ["rotation", var times]:
        await RotationScenario.RunAsync(int.Parse(times, CultureInfo.InvariantCulture));
        return 0;
    case ["abuse", var seconds]:
        await AbuseScenario.RunAsync(int.Parse(seconds, CultureInfo.InvariantCulture));
        return 0;
    default:
        var root = new RootCommand(
            "Measures the placement driver. 'scenario NAME...' measures real processes, and 'micro' measures single functions. "
            + "'rotation TIMES' and 'abuse SECONDS' run the security benchmarks. 'empty-call PORT' starts the baseline server for reads, "
            + "and 'search-worker PORT NODE' a worker for the scenario worker-crash.");
        root.Subcommands.Add(ScenarioCommand.Create());
        return await root.Parse(args).InvokeAsync();
}
