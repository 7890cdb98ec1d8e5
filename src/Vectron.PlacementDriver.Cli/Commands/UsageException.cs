namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Thrown when a command-line value is invalid in a way that the parser cannot detect.</summary>
internal sealed class UsageException(string message) : Exception(message);
