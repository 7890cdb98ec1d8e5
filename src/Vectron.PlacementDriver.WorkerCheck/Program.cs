using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.WorkerCheck;

using var stop = new StopSignals();
return await new CheckCommand().RunAsync(args, stop.Token);
