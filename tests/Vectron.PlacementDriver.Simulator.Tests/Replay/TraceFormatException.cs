namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>A recording cannot be read. The message names the file and, if known, the line.</summary>
internal sealed class TraceFormatException(string message, Exception? inner = null) : Exception(message, inner);
