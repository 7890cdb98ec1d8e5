using System.Globalization;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>
/// Reads h2load's log. It has a line for each call after the warm-up: the start time, the HTTP status, and the duration in
/// microseconds.
/// </summary>
internal static class LatencyLog
{
    private const double MicrosecondsPerMillisecond = 1000;

    /// <summary>Returns the median and the 99th percentile of the durations, in milliseconds.</summary>
    public static (double P50, double P99) ReadPercentiles(string path)
    {
        var durations = File.ReadLines(path)
            .Select(line => int.Parse(line.AsSpan(line.LastIndexOf('\t') + 1), CultureInfo.InvariantCulture))
            .Order().ToArray();
        return durations.Length == 0
            ? (0, 0)
            : (durations[durations.Length / 2] / MicrosecondsPerMillisecond,
                durations[(int)(durations.Length * 0.99)] / MicrosecondsPerMillisecond);
    }
}
