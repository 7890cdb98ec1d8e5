using System.Diagnostics.Metrics;
using OpenTelemetry.Metrics;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Selects and renames the Raft library's instruments for export. These instruments measure work inside the library
/// that we cannot measure ourselves. Also limits the number of series for the instruments of all other meters.
/// </summary>
internal static class LibraryMetrics
{
    /// <summary>The names of the library's meters.</summary>
    public static readonly string[] MeterNames = ["DotNext.IO.WriteAheadLog", "DotNext.Net.Cluster.Consensus.Raft.Server"];

    private static readonly double[] MillisecondBuckets = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500];

    // By default, the exporter preallocates 2,000 series for each instrument. Most instruments need only a few.
    private const int MaxSeries = 100;

    // These instruments have labels with many values: methods, status codes, checks, types of errors, or collections.
    private static readonly string[] HighCardinalityNames =
    [
        "vectron.pd.rpc.duration", "vectron.pd.violations", "kestrel.connection.duration",
        "kestrel.tls_handshake.duration", "dotnet.exceptions", SizeMetrics.VectorsName, SizeMetrics.BytesName,
        HealthMetrics.AffectedCollectionsName,
    ];

    /// <summary>Returns the export configuration for an instrument of any meter; null to use the defaults.</summary>
    public static MetricStreamConfiguration? ConfigureView(Instrument instrument)
    {
        // Drop Kestrel's count of queued requests, because requests never wait in Kestrel's queue. The metric is also
        // costly: it has four labels and is updated twice per call.
        if (instrument.Name == "kestrel.queued_requests")
        {
            return MetricStreamConfiguration.Drop;
        }

        var isByPool = instrument.Name.StartsWith(PoolMetrics.Prefix, StringComparison.Ordinal);
        if (isByPool || HighCardinalityNames.Contains(instrument.Name))
        {
            // Keep the exporter's default limit, which is higher than MaxSeries.
            return null;
        }

        var isFromRaftLibrary = instrument.Meter.Name.StartsWith("DotNext.", StringComparison.Ordinal);
        if (!isFromRaftLibrary)
        {
            return new MetricStreamConfiguration { CardinalityLimit = MaxSeries };
        }

        return instrument.Name switch
        {
            "entries-flush-duration" => CreateHistogramView(
                "vectron.pd.wal.flush.duration", "Duration of one flush of the log to disk, in milliseconds.", MillisecondBuckets),
            "entries-append-bytes" => CreateHistogramView(
                "vectron.pd.wal.append.size", "Size of one write to the log, in bytes.", [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576]),
            "broadcast-time" => CreateHistogramView(
                "vectron.pd.raft.broadcast.duration", "Time the leader waits for a majority to answer a round of appends, in milliseconds.", MillisecondBuckets),
            "transitions-to-candidate-count" => CreateRenamedView(
                "vectron.pd.raft.elections.started", "Elections that this node started."),
            _ => MetricStreamConfiguration.Drop,
        };
    }

    // Drops the library's tags. They hold the node's address or folder, which never change within a process.
    private static MetricStreamConfiguration CreateRenamedView(string name, string description) =>
        new() { Name = name, Description = description, TagKeys = [], CardinalityLimit = MaxSeries };

    private static ExplicitBucketHistogramConfiguration CreateHistogramView(string name, string description, double[] boundaries) =>
        new() { Name = name, Description = description, TagKeys = [], CardinalityLimit = MaxSeries, Boundaries = boundaries };
}
