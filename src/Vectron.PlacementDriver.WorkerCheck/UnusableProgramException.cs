namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>The program cannot run as a worker here, so no recipe is tried.</summary>
internal sealed class UnusableProgramException(string message) : Exception(message);
