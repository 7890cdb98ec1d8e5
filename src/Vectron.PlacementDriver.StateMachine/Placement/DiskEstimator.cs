using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Estimates the disk that a copy takes, from what the shard's workers use. Not thread-safe.</summary>
/// <remarks>
/// A worker's used disk is divided among its replicas by the bytes of their vectors, or equally without counts. Other
/// files on that disk raise the result, so the lowest one among the shard's workers counts.
/// </remarks>
internal sealed class DiskEstimator(IPlacementState state)
{
    /// <summary>On a real worker, a vector takes up to about this many times its own bytes.</summary>
    public const int MaxPlausibleOverhead = 4;

    /// <summary>A whole disk, in thousandths of a percent.</summary>
    public const int WholeDiskMilliPercent = 100_000;

    // Each sum reads all shards of its worker.
    private readonly SortedDictionary<ulong, long> vectorBytesByWorkerId = [];

    /// <summary>The size of one replica of a shard.</summary>
    public ReplicaSize GetSize(Shard shard)
    {
        var reportedBytes = ReplicaSize.GetReportedBytes(state, shard);
        var usedBytes = FindUsedByVectors(shard)
            ?? GetWorkers(shard).Min(worker => NullIfZero(GetUsedBytes(worker) / worker.Shards.Count));
        return new ReplicaSize(reportedBytes, Math.Clamp(usedBytes ?? 0, min: reportedBytes, max: LoadMap.MaxBytes));
    }

    /// <summary>The estimate for one replica of a shard, but no more than its vectors can explain.</summary>
    public long GetPlausibleBytes(Shard shard) =>
        Math.Min(GetSize(shard).EstimatedBytes, MaxPlausibleOverhead * ReplicaSize.GetHighestBytes(state, shard));

    /// <summary>The part of a worker's disk that its replica of a shard takes, in thousandths of a percent.</summary>
    public long GetMilliPercent(Worker worker, Shard shard)
    {
        if (worker.Resources.DiskBytes <= 0 || FindUsedByVectors(shard) is not { } bytes)
        {
            return worker.Load.DiskMilliPercent / Math.Max(worker.Shards.Count, 1);
        }

        var milliPercent = (Int128)bytes * WholeDiskMilliPercent / worker.Resources.DiskBytes;
        return (long)Int128.Min(milliPercent, worker.Load.DiskMilliPercent);
    }

    /// <summary>The bytes on a worker's disk that its vectors cannot explain.</summary>
    public long GetOtherBytes(Worker worker) =>
        (long)Int128.Max(0, GetUsedBytes(worker) - ((Int128)MaxPlausibleOverhead * GetVectorBytes(worker)));

    /// <summary>The size of a part of a worker's disk.</summary>
    public static long GetBytes(Worker worker, int milliPercent) =>
        (long)((Int128)worker.Resources.DiskBytes * milliPercent / WholeDiskMilliPercent);

    private static long GetUsedBytes(Worker worker) => GetBytes(worker, worker.Load.DiskMilliPercent);

    private static long? NullIfZero(long bytes) => bytes > 0 ? bytes : null;

    // The disk of a move's target does not show the copy yet.
    private IEnumerable<Worker> GetWorkers(Shard shard) => shard.Replicas
        .Where(id => id != shard.Move?.TargetId || state.FeatureLevel < Level14.DiskEstimates)
        .Select(state.FindWorker)
        .OfType<Worker>()
        .Where(worker => !worker.Shards.IsEmpty);

    // Null if no worker of the shard reports both its counts and its disk.
    private long? FindUsedByVectors(Shard shard)
    {
        if (state.FeatureLevel < Level14.DiskEstimates)
        {
            return null;
        }

        var bytes = (Int128)ReplicaSize.GetHighestBytes(state, shard);
        return GetWorkers(shard)
            .Where(worker => worker.CountVectors(shard.Id) is not null && GetUsedBytes(worker) > 0)
            .Where(worker => GetVectorBytes(worker) > 0)
            .Min(worker => (long?)Int128.Min(bytes * GetUsedBytes(worker) / GetVectorBytes(worker), LoadMap.MaxBytes));
    }

    private long GetVectorBytes(Worker worker)
    {
        if (vectorBytesByWorkerId.TryGetValue(worker.Id, out var bytes))
        {
            return bytes;
        }

        foreach (var load in worker.ShardLoads)
        {
            var added = state.FindShard(load.ShardId) is { } shard ? LoadMap.GetBytes(shard, load.Vectors) : 0;
            bytes = (long)Int128.Min((Int128)bytes + added, long.MaxValue);
        }

        return vectorBytesByWorkerId[worker.Id] = bytes;
    }
}
