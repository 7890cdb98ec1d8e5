namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A worker has ended with a panic.</summary>
internal sealed class WorkerCrashException(string message) : Exception(message);
