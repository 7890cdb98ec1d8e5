namespace Vectron.PlacementDriver.WorkerCheck.Lab;

/// <summary>A timeout, a failed control or another obstacle, which proves nothing about a change.</summary>
internal sealed class UntestedException(string message) : Exception(message);
