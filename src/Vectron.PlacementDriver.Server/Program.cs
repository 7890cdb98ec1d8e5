using System.Runtime;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

// Otherwise the collector stops all threads to compact a fragmented heap, which can outlast an election timeout. In
// this mode it does so only when memory runs low.
GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;

PrivateFiles.RestrictNewFiles();
using var output = Console.OpenStandardOutput();
return (int)await EntryPoint.RunAsync(args, Console.Out, output, Console.Error);
