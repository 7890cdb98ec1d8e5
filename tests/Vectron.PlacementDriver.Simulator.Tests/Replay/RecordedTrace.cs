namespace Vectron.PlacementDriver.Simulator.Tests.Replay;

/// <summary>
/// A recording of real workers, a gateway and an operator talking to the original driver, which this project replaces.
/// </summary>
internal static class RecordedTrace
{
    public static string Path => System.IO.Path.Combine(AppContext.BaseDirectory, "Traces", "four-workers.jsonl.gz");
}
