namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// A recorded trace of the calls that real workers, a gateway and an operator made to the original driver (the one that
/// this project replaces).
/// </summary>
internal static class RecordedTrace
{
    public static string Path => System.IO.Path.Combine(AppContext.BaseDirectory, "Traces", "four-workers.jsonl.gz");
}
