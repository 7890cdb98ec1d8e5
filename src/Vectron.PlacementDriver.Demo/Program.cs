using Vectron.PlacementDriver.Demo;
using Vectron.PlacementDriver.Platform.Processes;

const string Usage = """
    Shows the placement driver at work, with real nodes and simulated workers.

    Usage: dotnet run --project src/Vectron.PlacementDriver.Demo [-- --keep]

      --keep  Keep the cluster running after the tour, until Ctrl-C.
    """;

if (args.Any(argument => argument is "--help" or "-help" or "-h"))
{
    Console.WriteLine(Usage);
    return 0;
}

if (args.FirstOrDefault(argument => argument != "--keep") is { } unknown)
{
    Console.Error.WriteLine($"The demo does not know the argument '{unknown}'. Its only option is --keep.");
    return 2;
}

using var stop = new StopSignals();
try
{
    await DemoRun.RunAsync(keepsCluster: args.Contains("--keep"), stop.Token);
    return 0;
}
catch (Exception failure) when (failure is DemoException or IOException)
{
    Console.Error.WriteLine($"The demo failed: {failure.Message}");
    return 1;
}
