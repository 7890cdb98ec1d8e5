namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>The result of a load test.</summary>
/// <param name="CallsPerSecond">Responses per second, including refusals.</param>
/// <param name="SuccessesPerSecond">Responses per second that carried the expected message.</param>
/// <param name="MeanMs">The mean latency in milliseconds.</param>
/// <param name="P50Ms">The median latency, or 0 if latencies were not recorded.</param>
/// <param name="P99Ms">The 99th percentile latency, or 0 if latencies were not recorded.</param>
internal sealed record LoadResult(double CallsPerSecond, double SuccessesPerSecond, double MeanMs, double P50Ms, double P99Ms);
