using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>
/// The disk space that one or more replicas need. Workers report how many vectors a replica has, but not how much disk
/// space it uses. So this type holds a lower bound and an estimate.
/// </summary>
/// <param name="ReportedBytes">
/// The lower bound: the size of the vectors alone, calculated from the reported vector count. It is 0 if no replica
/// reports a count.
/// </param>
/// <param name="EstimatedBytes">
/// The estimate of <see cref="DiskEstimator"/>. It is never less than <paramref name="ReportedBytes"/>.
/// </param>
internal readonly record struct ReplicaSize(long ReportedBytes, long EstimatedBytes)
{
    private const int MaxReportsPerShard = 16;

    /// <summary>Calculates the <see cref="ReportedBytes"/> of one replica of a shard.</summary>
    public static long GetReportedBytes(IPlacementState state, Shard shard) =>
        LoadMap.GetBytes(shard, FindVectorCount(state, shard) ?? 0);

    /// <summary>The bytes of the highest count. Stored counts lag, so the median may miss a fast growth.</summary>
    public static long GetHighestBytes(IPlacementState state, Shard shard) =>
        LoadMap.GetBytes(shard, shard.Replicas.Max(id => state.FindWorker(id)?.CountVectors(shard.Id)) ?? 0);

    /// <summary>
    /// The lower median of the vector counts that the replicas report, as in <see cref="LoadMap"/>; null if none does.
    /// </summary>
    public static long? FindVectorCount(IPlacementState state, Shard shard, ulong ignoredWorkerId = 0)
    {
        Span<long> vectorCounts = stackalloc long[MaxReportsPerShard];
        var reportCount = 0;
        foreach (var id in shard.Replicas)
        {
            if (id == ignoredWorkerId || state.FindWorker(id) is not { Shards.IsEmpty: false } worker)
            {
                continue;
            }

            if (worker.CountVectors(shard.Id) is { } count && reportCount < MaxReportsPerShard)
            {
                vectorCounts[reportCount] = count;
                reportCount++;
            }
        }

        return reportCount == 0 ? null : LoadMap.SortAndGetMedian(vectorCounts[..reportCount]);
    }

    /// <summary>Returns the sum of this size and another size.</summary>
    public ReplicaSize Add(ReplicaSize other) =>
        new(ReportedBytes + other.ReportedBytes, EstimatedBytes + other.EstimatedBytes);
}
