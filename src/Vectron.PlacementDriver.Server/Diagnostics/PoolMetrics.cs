using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Metrics about what each pool holds, and what more fits. An unknown figure has no series.</summary>
internal sealed class PoolMetrics
{
    /// <summary>How the names of these instruments begin.</summary>
    public const string Prefix = "vectron.pd.pool.";

    public PoolMetrics(IMeterFactory meters, IReplicationHost replication, HealthReportCache reports)
    {
        var meter = meters.Create(ServerMetrics.MeterName);
        Add("vectors", "{vector}", "Vectors on a pool's workers, once per replica.", pool => pool.Size?.Vectors);
        Add("size", "By", "Bytes of the vectors on a pool's workers.", pool => pool.Size?.Bytes);
        Add("disk.used", "By", "Used disk of a pool's workers that stay.", pool => pool.Disks?.UsedBytes);
        Add("disk.limit", "By", "Their disk up to the high-water mark.", pool => pool.Disks?.LimitBytes);
        Add("disk.free", "By", "What more fits on them below that mark.", pool => pool.Disks?.FreeBytes);
        Add(
            "has_spare_room",
            unit: null,
            "1 if a pool's other workers have room for the replicas of its fullest one.",
            pool => pool.HasSpareRoom is { } hasRoom ? Convert.ToInt64(hasRoom) : null);

        void Add(string name, string? unit, string description, Func<PoolCapacity, long?> getFigure) =>
            meter.CreateObservableGauge(
                Prefix + name,
                () => Observe(reports.GetRecent(replication.Current).Pools, getFigure),
                unit,
                description);
    }

    private static IEnumerable<Measurement<long>> Observe(
        ImmutableArray<PoolCapacity> pools, Func<PoolCapacity, long?> getFigure)
    {
        foreach (var pool in pools)
        {
            if (getFigure(pool) is { } figure)
            {
                yield return new(figure, new KeyValuePair<string, object?>("pool", pool.Pool.Name));
            }
        }
    }
}
