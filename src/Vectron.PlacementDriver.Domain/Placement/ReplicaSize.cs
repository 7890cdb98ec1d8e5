using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// The disk space that one or more replicas need. Workers do not report the size of a replica, so this type holds a
/// lower bound and an estimate.
/// </summary>
/// <param name="ReportedBytes">The size of the vectors alone; 0 if no replica reports a vector count.</param>
/// <param name="EstimatedBytes">
/// A member's used disk space divided by its number of replicas, but at least the reported size.
/// </param>
internal readonly record struct ReplicaSize(long ReportedBytes, long EstimatedBytes)
{
    private const int MaxReplicas = 16;

    /// <summary>The size of one replica of a shard. Like <see cref="LoadMap"/>, it uses the lower median of the reports.</summary>
    public static ReplicaSize Of(IPlacementState state, Shard shard)
    {
        Span<long> vectors = stackalloc long[MaxReplicas];
        var (reports, bytesPerReplica) = (0, 0L);
        foreach (var id in shard.Replicas)
        {
            if (state.FindWorker(id) is not { Shards.IsEmpty: false } worker)
            {
                continue;
            }

            if (worker.CountVectors(shard.Id) is { } count && reports < MaxReplicas)
            {
                vectors[reports++] = count;
            }

            var used = (long)((Int128)worker.Resources.DiskBytes * worker.Load.DiskMilliPercent / 100_000) / worker.Shards.Count;
            bytesPerReplica = used > 0 && (bytesPerReplica == 0 || used < bytesPerReplica) ? used : bytesPerReplica;
        }

        vectors[..reports].Sort();
        var reported = reports == 0 ? 0 : LoadMap.BytesOf(shard, vectors[(reports - 1) / 2]);
        return new ReplicaSize(reported, Math.Clamp(bytesPerReplica, reported, LoadMap.MaxBytes));
    }

    /// <summary>The size of these replicas and others together.</summary>
    public ReplicaSize Plus(ReplicaSize other) => new(ReportedBytes + other.ReportedBytes, EstimatedBytes + other.EstimatedBytes);
}
