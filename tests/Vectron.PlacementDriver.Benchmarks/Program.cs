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
        BenchmarkSwitcher.FromAssembly(typeof(MicroConfig).Assembly).Run(rest, new MicroConfig());
        return 0;
    case ["empty-call", var port]:
        await EmptyCall.RunAsync(int.Parse(port, CultureInfo.InvariantCulture));
        return 0;
    case ["rotation", var times]:
        await RotationScenario.RunAsync(int.Parse(times, CultureInfo.InvariantCulture));
        return 0;
    case ["abuse", var seconds]:
        await AbuseScenario.RunAsync(int.Parse(seconds, CultureInfo.InvariantCulture));
        return 0;
    default:
        var root = new RootCommand(
            "Measures the placement driver. 'scenario NAME...' runs real processes, and 'micro' single functions. "
            + "'rotation TIMES' and 'abuse SECONDS' measure the security figures. 'empty-call PORT' serves the baseline for reads.");
        root.Subcommands.Add(ScenarioCommand.Create());
        return await root.Parse(args).InvokeAsync();
}
