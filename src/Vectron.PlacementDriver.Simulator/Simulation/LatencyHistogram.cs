namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>
/// Records latencies in buckets, each 5% wider than the previous one. Any number of latencies fits into a few
/// kilobytes, and percentiles are accurate to 5%. Safe for concurrent callers.
/// </summary>
internal sealed class LatencyHistogram
{
    private const double BucketGrowthFactor = 1.05;
    private const int BucketCount = 512;

    // Bucket i counts the latencies from 1.05^i to 1.05^(i + 1) microseconds. The outer buckets are open-ended.
    private readonly long[] buckets = new long[BucketCount];

    /// <summary>The number of recorded latencies.</summary>
    public long Count => buckets.Sum();

    public void Record(TimeSpan latency)
    {
        var microseconds = Math.Max(latency.TotalMicroseconds, 1);
        var exponent = (int)Math.Log(microseconds, BucketGrowthFactor);
        var bucket = Math.Min(exponent, BucketCount - 1);
        Interlocked.Increment(ref buckets[bucket]);
    }

    /// <summary>Returns a latency percentile, or zero if nothing was recorded.</summary>
    /// <param name="fraction">The percentile as a fraction: above 0 and at most 1.</param>
    public TimeSpan GetPercentile(double fraction)
    {
        var rank = Math.Ceiling(Count * fraction);
        if (rank <= 0)
        {
            return TimeSpan.Zero;
        }

        long cumulativeCount = 0;
        for (var i = 0; i < BucketCount; i++)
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
