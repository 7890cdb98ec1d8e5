using System.Diagnostics.Metrics;
using System.Globalization;

namespace Vectron.PlacementDriver.Replication.Diagnostics;

/// <summary>One peer's series in the histogram of append times.</summary>
/// <remarks>
/// OpenTelemetry cannot drop a single series of a histogram. So the whole histogram is replaced when a peer leaves, and
/// the series of the other peers begin again at zero, as they do after a restart.
/// </remarks>
internal sealed class PeerAppendMetric(ulong nodeId)
{
    private static readonly Lock Sync = new();
    private static volatile Histogram<double> histogram = CreateHistogram();
    private static int resetCount;

    private readonly KeyValuePair<string, object?> tag =
        ReplicationMetrics.Tag("peer", nodeId.ToString(CultureInfo.InvariantCulture));

    private volatile bool isDropped;

    /// <summary>How often the histogram was replaced.</summary>
    public static int ResetCount => Volatile.Read(ref resetCount);

    public void Record(TimeSpan duration)
    {
        // In this order, a late response from a former peer cannot reach the new histogram.
        var current = histogram;
        if (!isDropped)
        {
            current.Record(duration.TotalSeconds, tag);
        }
    }

    /// <summary>Ends the series for good.</summary>
    public void Drop()
    {
        isDropped = true;
        lock (Sync)
        {
            histogram.Meter.Dispose();
            histogram = CreateHistogram();
            resetCount++;
        }
    }

    private static Histogram<double> CreateHistogram() => new Meter(ReplicationMetrics.MeterName).CreateHistogram(
        "vectron.pd.peer.append.duration",
        "s",
        "Round-trip time of append requests, including Raft heartbeats, by peer.",
        advice: ReplicationMetrics.DurationBuckets);
}
