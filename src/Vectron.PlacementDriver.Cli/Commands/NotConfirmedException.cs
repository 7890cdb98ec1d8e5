namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>Thrown when the operator does not confirm a change.</summary>
internal sealed class NotConfirmedException(string message) : Exception(message);
