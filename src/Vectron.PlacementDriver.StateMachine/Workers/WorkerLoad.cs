namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>
/// The load that a worker last reported. Fractional values are stored as integers, in thousandths, so that every node
/// computes the same results from them.
/// </summary>
/// <param name="VectorCount">The number of vectors that the worker holds.</param>
/// <param name="MemoryBytes">Memory in use.</param>
/// <param name="CpuMilliPercent">CPU usage in thousandths of a percent, 0 to 100,000.</param>
/// <param name="MemoryMilliPercent">Memory usage in thousandths of a percent, 0 to 100,000.</param>
/// <param name="DiskMilliPercent">Disk usage in thousandths of a percent, 0 to 100,000.</param>
/// <param name="MilliQueriesPerSecond">The query rate in thousandths of a query per second.</param>
/// <param name="ActiveShards">The number of shards that served traffic.</param>
public sealed record WorkerLoad(
    long VectorCount,
    long MemoryBytes,
    int CpuMilliPercent,
    int MemoryMilliPercent,
    int DiskMilliPercent,
    long MilliQueriesPerSecond,
    long ActiveShards)
{
    /// <summary>The load of a worker that has not reported yet.</summary>
    public static WorkerLoad None { get; } = new(0, 0, 0, 0, 0, 0, 0);

    /// <summary>
    /// Returns a copy with all values clamped to their valid ranges, so that a faulty metric is harmless.
    /// </summary>
    internal WorkerLoad Clamp() => new(
        Math.Max(VectorCount, 0),
        Math.Max(MemoryBytes, 0),
        Math.Clamp(CpuMilliPercent, 0, 100_000),
        Math.Clamp(MemoryMilliPercent, 0, 100_000),
        Math.Clamp(DiskMilliPercent, 0, 100_000),
        Math.Max(MilliQueriesPerSecond, 0),
        Math.Max(ActiveShards, 0));
}
