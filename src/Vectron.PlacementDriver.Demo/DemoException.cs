namespace Vectron.PlacementDriver.Demo;

/// <summary>The demo cannot go on. The message tells the user why.</summary>
internal sealed class DemoException(string message) : Exception(message);
