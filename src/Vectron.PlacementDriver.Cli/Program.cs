using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Shared;

PlainConsole.Initialize();
HomeDirectory.EnsureKnown();
CommandOutput.DiscardOutputIfClosed();
return (int)await CommandTree.RunAsync(args);
