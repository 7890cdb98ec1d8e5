using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

PrivateFiles.RestrictNewFiles();
using var output = Console.OpenStandardOutput();
return (int)await EntryPoint.RunAsync(args, Console.Out, output, Console.Error);
