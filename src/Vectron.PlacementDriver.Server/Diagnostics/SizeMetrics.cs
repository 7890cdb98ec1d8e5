using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Metrics about the largest collections and the fullest disk. An unknown figure has no series.</summary>
internal sealed class SizeMetrics
{
    /// <summary>The name of the gauge of vectors by collection.</summary>
    public const string VectorsName = "vectron.pd.collection.vectors";

    /// <summary>The name of the gauge of bytes by collection.</summary>
    public const string BytesName = "vectron.pd.collection.size";

    private const int MaxCollections = 10;
    private const double WholeDiskMilliPercent = 100_000;

    private readonly IReplicationHost replication;
    private readonly HealthReportCache reports;

    public SizeMetrics(IMeterFactory meters, IReplicationHost replication, HealthReportCache reports)
    {
        this.replication = replication;
        this.reports = reports;
        var meter = meters.Create(ServerMetrics.MeterName);
        meter.CreateObservableGauge(
            VectorsName,
            () => ObserveLargest(size => size.Vectors),
            unit: "{vector}",
            "Vectors of the ten collections that have the most, by collection.");
        meter.CreateObservableGauge(
            BytesName,
            () => ObserveLargest(size => size.Bytes),
            unit: "By",
            "Bytes of vectors of the ten collections that have the most, by collection.");
        meter.CreateObservableGauge(
            "vectron.pd.worker.disk.usage.max",
            ObserveFullestDisk,
            description: "The share of the fullest worker's disk that is in use; 1 if it is full.");
    }

    private IEnumerable<Measurement<long>> ObserveLargest(Func<DataSize, long> getFigure) =>
        reports.GetRecent(replication.Current).Sizes.Collections
            .OrderByDescending(collection => getFigure(collection.Size))
            .Take(MaxCollections)
            .Select(collection => new Measurement<long>(
                getFigure(collection.Size), new KeyValuePair<string, object?>("collection", collection.Name)));

    private IEnumerable<Measurement<double>> ObserveFullestDisk()
    {
        if (FullestDisk.Find(replication.Current) is { } disk)
        {
            yield return new Measurement<double>(disk.MilliPercent / WholeDiskMilliPercent);
        }
    }
}
