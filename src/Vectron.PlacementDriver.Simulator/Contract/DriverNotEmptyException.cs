namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// Thrown when the driver under test already has state, which would be confused with the state that this run creates.
/// </summary>
internal sealed class DriverNotEmptyException(string message) : Exception(message);
