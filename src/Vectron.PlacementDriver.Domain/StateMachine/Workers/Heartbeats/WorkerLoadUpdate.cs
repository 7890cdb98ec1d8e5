using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Workers.Heartbeats;

/// <summary>
/// Changes to a worker's loads and log indexes. They come from heartbeats that the leader buffered instead of giving
/// each one its own log entry.
/// </summary>
/// <param name="WorkerId">The worker.</param>
public sealed record WorkerLoadUpdate(ulong WorkerId)
{
    // A rate or size counts as changed when it differs by at least a tenth, and by at least the minimum below.
    private const int RelativeChangeDivisor = 10;
    private const long MinVectorChange = 100;
    private const long MinMilliQueriesPerSecondChange = 1_000;
    private const long MinByteChange = 64L << 20;
    private const int MinMilliPercentChange = 1_000;
    private const int MinCpuMilliPercentChange = 10_000;

    /// <summary>The worker's load; null when unchanged.</summary>
    public WorkerLoad? Load { get; init; }

    /// <summary>
    /// The loads of the worker's replicas, as in <see cref="Worker.ShardLoads"/>; null when unchanged.
    /// </summary>
    public ImmutableArray<ShardLoad>? ShardLoads { get; init; }

    /// <summary>The applied log indexes of its replicas, as in <see cref="Worker.Indexes"/>; null when unchanged.</summary>
    public ImmutableArray<ReplicaIndex>? Indexes { get; init; }

    /// <summary>Finds the changes that must be written to the log.</summary>
    /// <param name="stored">The worker as stored in the replicated state.</param>
    /// <param name="latest">The worker with its latest heartbeat applied.</param>
    /// <param name="includeMinorChanges">Whether to write every change, not just those that decisions could depend on.</param>
    /// <returns>Null when nothing has to be written.</returns>
    public static WorkerLoadUpdate? Find(Worker stored, Worker latest, bool includeMinorChanges)
    {
        var hasLoadChanged = stored.Load != latest.Load && (includeMinorChanges || IsSignificantChange(stored.Load, latest.Load));
        var haveShardLoadsChanged = !stored.ShardLoads.AsSpan().SequenceEqual(latest.ShardLoads.AsSpan())
            && (includeMinorChanges || IsSignificantChange(stored.ShardLoads, latest.ShardLoads));
        var (before, after) = (stored.Indexes ?? [], latest.Indexes ?? []);
        var haveIndexesChanged = !before.AsSpan().SequenceEqual(after.AsSpan()) && (includeMinorChanges || IsSignificantChange(before, after));
        if (!hasLoadChanged && !haveShardLoadsChanged && !haveIndexesChanged)
        {
            return null;
        }

        return new WorkerLoadUpdate(latest.Id)
        {
            Load = hasLoadChanged ? latest.Load : null,
            ShardLoads = haveShardLoadsChanged ? latest.ShardLoads : null,
            Indexes = haveIndexesChanged ? after : null,
        };
    }

    /// <summary>Estimates the size of this record in a log entry.</summary>
    public int EstimateBytes()
    {
        // The sizes of a worker load and of a 64-bit number, including their JSON property names.
        const int FixedBytes = 256;
        const int BytesPerNumber = 36;

        // A shard load has 3 numbers, and an index has 2.
        return FixedBytes + (BytesPerNumber * ((3 * (ShardLoads?.Length ?? 0)) + (2 * (Indexes?.Length ?? 0))));
    }

    /// <summary>Returns the worker with these loads applied. Skips shards that the worker no longer hosts.</summary>
    internal Worker ApplyTo(Worker worker) => worker with
    {
        Load = Load ?? worker.Load,
        ShardLoads = ShardLoads is { } loads ? loads.RemoveAll(load => !worker.Shards.Contains(load.ShardId)) : worker.ShardLoads,
        Indexes = Indexes is { } indexes ? indexes.RemoveAll(index => !worker.Shards.Contains(index.ShardId)) : worker.Indexes,
    };

    private static bool IsSignificantChange(WorkerLoad before, WorkerLoad after) =>
        DiffersSignificantly(before.VectorCount, after.VectorCount, MinVectorChange)
        || DiffersSignificantly(before.MilliQueriesPerSecond, after.MilliQueriesPerSecond, MinMilliQueriesPerSecondChange)
        || DiffersSignificantly(before.MemoryBytes, after.MemoryBytes, MinByteChange)
        || Math.Abs(before.CpuMilliPercent - after.CpuMilliPercent) >= MinCpuMilliPercentChange
        || Math.Abs(before.MemoryMilliPercent - after.MemoryMilliPercent) >= MinMilliPercentChange
        || Math.Abs(before.DiskMilliPercent - after.DiskMilliPercent) >= MinMilliPercentChange;

    private static bool IsSignificantChange(ImmutableArray<ShardLoad> before, ImmutableArray<ShardLoad> after)
    {
        if (before.Length != after.Length)
        {
            return true;
        }

        for (var i = 0; i < after.Length; i++)
        {
            if (before[i].ShardId != after[i].ShardId
                || DiffersSignificantly(before[i].Vectors, after[i].Vectors, MinVectorChange)
                || DiffersSignificantly(before[i].MilliQueriesPerSecond, after[i].MilliQueriesPerSecond, MinMilliQueriesPerSecondChange))
            {
                return true;
            }
        }

        return false;
    }

    // The stored indexes must not fall far behind, because they are used to estimate how many log entries a restarted
    // worker missed. So a change is significant if the shards differ, or if an index has gone backwards, has advanced
    // by half of the entries that a replica may miss, or has reached the point where log compaction starts.
    private static bool IsSignificantChange(ImmutableArray<ReplicaIndex> before, ImmutableArray<ReplicaIndex> after)
    {
        if (before.Length != after.Length)
        {
            return true;
        }

        for (var i = 0; i < after.Length; i++)
        {
            if (before[i].ShardId != after[i].ShardId
                || after[i].Applied < before[i].Applied
                || after[i].Applied - before[i].Applied >= CopyEvidence.MaxMissedEntries / 2
                || IsBeforeCompaction(before[i]) != IsBeforeCompaction(after[i]))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsBeforeCompaction(ReplicaIndex index) => index.Applied < CopyEvidence.CompactionStartIndex;

    private static bool DiffersSignificantly(long before, long after, long minChange) => Math.Abs(after - before) >= Math.Max(minChange, before / RelativeChangeDivisor);
}
