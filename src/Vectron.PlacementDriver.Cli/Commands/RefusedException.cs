namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>The driver cannot do what the command line asks for.</summary>
internal sealed class RefusedException(string message) : Exception(message);
