using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Platform.Processes;

PlainConsole.Initialize();
HomeDirectory.EnsureKnown();
CommandOutput.DiscardOutputIfClosed();
return (int)await CommandTree.RunAsync(args);
