using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>
/// The disk space that one or more replicas need. Workers report how many vectors a replica has, but not how much disk
/// space it uses. So this type holds a lower bound and an estimate.
/// </summary>
/// <param name="ReportedBytes">
/// The lower bound: the size of the vectors alone, calculated from the reported vector count. It is 0 if no replica
/// reports a count.
/// </param>
/// <param name="EstimatedBytes">
/// The estimate: a worker's used disk space divided by its number of replicas. The lowest value among the shard's
/// workers is used, but the estimate is never less than <paramref name="ReportedBytes"/>.
/// </param>
internal readonly record struct ReplicaSize(long ReportedBytes, long EstimatedBytes)
{
    private const int MaxReplicas = 16;

    /// <summary>Calculates the size of one replica of a shard.</summary>
    public static ReplicaSize Of(IPlacementState state, Shard shard)
    {
        // The lowest value so far; 0 until a worker with known disk usage is found.
        var bytesPerReplica = 0L;
        foreach (var id in shard.Replicas)
        {
            if (state.FindWorker(id) is { Shards.IsEmpty: false } worker)
            {
                var usedBytes = (long)((Int128)worker.Resources.DiskBytes * worker.Load.DiskMilliPercent / 100_000);
                var usedBytesPerShard = usedBytes / worker.Shards.Count;
                var isLowestSoFar = bytesPerReplica == 0 || usedBytesPerShard < bytesPerReplica;
                if (usedBytesPerShard > 0 && isLowestSoFar)
                {
                    bytesPerReplica = usedBytesPerShard;
                }
            }
        }

        var reportedBytes = GetReportedBytes(state, shard);
        return new ReplicaSize(reportedBytes, Math.Clamp(bytesPerReplica, reportedBytes, LoadMap.MaxBytes));
    }

    /// <summary>
    /// Calculates only <see cref="ReportedBytes"/>. Like <see cref="LoadMap"/>, this method uses the lower median of the
    /// vector counts that the replicas report.
    /// </summary>
    public static long GetReportedBytes(IPlacementState state, Shard shard)
    {
        Span<long> vectorCounts = stackalloc long[MaxReplicas];
        var reportCount = 0;
        foreach (var id in shard.Replicas)
        {
            if (state.FindWorker(id) is { } worker && worker.CountVectors(shard.Id) is { } count && !worker.Shards.IsEmpty && reportCount < MaxReplicas)
            {
                vectorCounts[reportCount++] = count;
            }
        }

        vectorCounts[..reportCount].Sort();
        return reportCount == 0 ? 0 : LoadMap.GetBytes(shard, vectorCounts[(reportCount - 1) / 2]);
    }

    /// <summary>Returns the sum of this size and another size.</summary>
    public ReplicaSize Add(ReplicaSize other) => new(ReportedBytes + other.ReportedBytes, EstimatedBytes + other.EstimatedBytes);
}
