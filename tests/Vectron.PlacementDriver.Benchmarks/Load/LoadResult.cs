namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>The result of a load test.</summary>
/// <param name="CallsPerSecond">Responses per second, including refusals.</param>
/// <param name="GoodPerSecond">Responses per second that carried the expected message.</param>
/// <param name="MeanMs">Mean time of a call in milliseconds.</param>
/// <param name="P50Ms">Median, or 0 if latencies were not recorded.</param>
/// <param name="P99Ms">99th percentile, or 0 if latencies were not recorded.</param>
internal sealed record LoadResult(double CallsPerSecond, double GoodPerSecond, double MeanMs, double P50Ms, double P99Ms);
