namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Records latencies in buckets, each 5% wider than the previous one. Any number of latencies fits into a few
/// kilobytes, and percentiles are accurate to 5%. Safe for concurrent callers.
/// </summary>
internal sealed class LatencyHistogram
{
    private const double BucketGrowthFactor = 1.05;
    private const int BucketCount = 512;

    private readonly long[] buckets = new long[BucketCount];

    /// <summary>The number of recorded latencies.</summary>
    public long Count => buckets.Sum();

    public void Record(TimeSpan latency)
    {
        var bucket = latency.TotalMicroseconds <= 1 ? 0 : (int)Math.Log(latency.TotalMicroseconds, BucketGrowthFactor);
        Interlocked.Increment(ref buckets[Math.Min(bucket, BucketCount - 1)]);
    }

    /// <summary>Returns a latency percentile, or zero if nothing was recorded.</summary>
    /// <param name="fraction">The percentile as a fraction: above 0 and at most 1.</param>
    public TimeSpan GetPercentile(double fraction)
    {
        var rank = Math.Ceiling(Count * fraction);
        long cumulativeCount = 0;
        for (var i = 0; i < BucketCount && rank > 0; i++)
        {
            cumulativeCount += buckets[i];
            if (cumulativeCount >= rank)
            {
                // Return the bucket's upper bound.
                return TimeSpan.FromMicroseconds(Math.Pow(BucketGrowthFactor, i + 1));
            }
        }

        return TimeSpan.Zero;
    }
}
