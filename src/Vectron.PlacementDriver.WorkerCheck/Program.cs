using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.WorkerCheck;

using var stop = new StopSignals();
return await new CheckCommand().RunAsync(args, stop.Token);
