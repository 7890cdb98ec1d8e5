namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>
/// A scenario file cannot be read. The message names the file, the field, its value and the allowed values.
/// </summary>
internal sealed class ScenarioFormatException(string message) : Exception(message);
