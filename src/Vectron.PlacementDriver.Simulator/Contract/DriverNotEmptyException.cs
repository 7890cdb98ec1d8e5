namespace Vectron.PlacementDriver.Simulator.Contract;

/// <summary>
/// The driver is not empty. Its existing state would be confused with the state that this run creates.
/// </summary>
internal sealed class DriverNotEmptyException(string message) : Exception(message);
