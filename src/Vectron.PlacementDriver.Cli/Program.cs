using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;

CommandOutput.DiscardOutputIfClosed();
return (int)await CommandTree.RunAsync(args);
