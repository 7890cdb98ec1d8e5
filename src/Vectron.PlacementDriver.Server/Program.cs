using System.Runtime;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Offline;

// Otherwise the collector stops all threads to compact a fragmented heap, which can outlast an election timeout. In
// this mode it does so only when memory runs low. HeapCompactor compacts a heap that is small enough.
GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;

PlainConsole.Initialize();
FatalExit.Prepare();
var isOfflineCommand = args is [var command, ..] && OfflineCommands.IsOfflineCommand(command);
MemoryWatchdog.Start(isOfflineCommand ? MemoryWatchdog.CommandGracePeriod : MemoryWatchdog.NodeGracePeriod);

HomeDirectory.EnsureKnown();
PrivateFiles.RestrictNewFiles();
using var output = Console.OpenStandardOutput();
try
{
    var exitCode = await EntryPoint.RunAsync(args, Console.Out, output, Console.Error);
    if (exitCode == ServerExitCode.Broken)
    {
        // The cause is reported already. Skip the libraries' exit handlers, which abort the process without memory.
        FatalExit.Now(line: []);
    }

    return (int)exitCode;
}
catch (Exception failure)
{
    // Reporting a lack of memory can run out of memory too, and the runtime would then abort the process.
    _ = MemoryWatchdog.ExitIfOutOfMemory(failure);
    throw;
}
