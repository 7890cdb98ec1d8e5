namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Reports progress synchronously, on the caller's thread and in order.</summary>
internal sealed class SynchronousProgress(Action<int> report) : IProgress<int>
{
    public void Report(int value) => report(value);
}
