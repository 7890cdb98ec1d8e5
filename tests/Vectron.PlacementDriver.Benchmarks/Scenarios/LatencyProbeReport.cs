namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>The results of a <see cref="LatencyProbe"/>.</summary>
/// <param name="HeartbeatP99Ms">The 99th percentile latency of successful heartbeats.</param>
/// <param name="LookupP99Ms">The 99th percentile latency of successful lookups.</param>
/// <param name="AnsweredCount">The number of calls that succeeded.</param>
/// <param name="RefusedCount">The number of calls that were refused or timed out.</param>
internal sealed record LatencyProbeReport(double HeartbeatP99Ms, double LookupP99Ms, int AnsweredCount, int RefusedCount)
{
    /// <inheritdoc/>
    public override string ToString() => FormattableString.Invariant(
        $"probe p99 {HeartbeatP99Ms:F1} ms heartbeat, {LookupP99Ms:F1} ms lookup, {RefusedCount} of {AnsweredCount + RefusedCount} refused");
}
