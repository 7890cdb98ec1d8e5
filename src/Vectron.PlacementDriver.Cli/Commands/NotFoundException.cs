namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Thrown when an item named on the command line, such as a node or a collection, does not exist.</summary>
internal sealed class NotFoundException(string message) : Exception(message);
