using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>
/// Changes to a worker's loads and log indexes. They come from heartbeats that the leader buffered instead of giving
/// each one its own log entry.
/// </summary>
/// <param name="WorkerId">The worker.</param>
public sealed record WorkerLoadUpdate(ulong WorkerId)
{
    // Changes below these amounts are always minor. 1,000 milli-percent are one percentage point.
    private const long MinVectorChange = 100;
    private const long MinMilliQpsChange = 1_000;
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
        var storedIndexes = stored.Indexes ?? [];
        var latestIndexes = latest.Indexes ?? [];
        var hasLoadChanged = HasWorkerLoadChanged(stored.Load, latest.Load, includeMinorChanges);
        var haveShardLoadsChanged = HaveShardLoadsChanged(stored.ShardLoads, latest.ShardLoads, includeMinorChanges);
        var haveIndexesChanged = HaveIndexesChanged(storedIndexes, latestIndexes, includeMinorChanges);
        var hasAnyChange = hasLoadChanged || haveShardLoadsChanged || haveIndexesChanged;
        if (!hasAnyChange)
        {
            return null;
        }

        return new WorkerLoadUpdate(latest.Id)
        {
            Load = hasLoadChanged ? latest.Load : null,
            ShardLoads = haveShardLoadsChanged ? latest.ShardLoads : null,
            Indexes = haveIndexesChanged ? latestIndexes : null,
        };
    }

    /// <summary>Estimates the size of this record in a log entry.</summary>
    public int EstimateBytes()
    {
        // The sizes of a worker load and of a 64-bit number, including their JSON property names.
        const int FixedBytes = 256;
        const int BytesPerNumber = 36;
        const int NumbersPerShardLoad = 3;
        const int NumbersPerIndex = 2;

        var shardLoadCount = ShardLoads?.Length ?? 0;
        var indexCount = Indexes?.Length ?? 0;
        var numberCount = (NumbersPerShardLoad * shardLoadCount) + (NumbersPerIndex * indexCount);
        return FixedBytes + (BytesPerNumber * numberCount);
    }

    /// <summary>Returns the worker with these loads applied. Skips shards that the worker no longer hosts.</summary>
    internal Worker ApplyTo(Worker worker)
    {
        var hostedLoads = ShardLoads?.RemoveAll(load => !worker.Hosts(load.ShardId));
        var hostedIndexes = Indexes?.RemoveAll(index => !worker.Hosts(index.ShardId));
        return worker with
        {
            Load = Load ?? worker.Load,
            ShardLoads = hostedLoads ?? worker.ShardLoads,
            Indexes = hostedIndexes ?? worker.Indexes,
        };
    }

    private static bool HasWorkerLoadChanged(WorkerLoad before, WorkerLoad after, bool includeMinorChanges)
    {
        if (before == after)
        {
            return false;
        }

        return includeMinorChanges
            || DiffersSignificantly(before.VectorCount, after.VectorCount, MinVectorChange)
            || DiffersSignificantly(before.MilliQueriesPerSecond, after.MilliQueriesPerSecond, MinMilliQpsChange)
            || DiffersSignificantly(before.MemoryBytes, after.MemoryBytes, MinByteChange)
            || Math.Abs(before.CpuMilliPercent - after.CpuMilliPercent) >= MinCpuMilliPercentChange
            || Math.Abs(before.MemoryMilliPercent - after.MemoryMilliPercent) >= MinMilliPercentChange
            || Math.Abs(before.DiskMilliPercent - after.DiskMilliPercent) >= MinMilliPercentChange;
    }

    private static bool HaveShardLoadsChanged(
        ImmutableArray<ShardLoad> before, ImmutableArray<ShardLoad> after, bool includeMinorChanges)
    {
        if (before.AsSpan().SequenceEqual(after.AsSpan()))
        {
            return false;
        }

        return includeMinorChanges || HasAnyShardChanged(before, after, IsSignificantShardLoadChange);
    }

    private static bool HaveIndexesChanged(
        ImmutableArray<ReplicaIndex> before, ImmutableArray<ReplicaIndex> after, bool includeMinorChanges)
    {
        if (before.AsSpan().SequenceEqual(after.AsSpan()))
        {
            return false;
        }

        return includeMinorChanges || HasAnyShardChanged(before, after, IsSignificantIndexChange);
    }

    // Whether two lists, both sorted by shard id, have different shards or differ significantly for some shard.
    private static bool HasAnyShardChanged<T>(
        ImmutableArray<T> before, ImmutableArray<T> after, Func<T, T, bool> isSignificant)
        where T : struct, IShardKeyed
    {
        if (before.Length != after.Length)
        {
            return true;
        }

        for (var i = 0; i < after.Length; i++)
        {
            if (before[i].ShardId != after[i].ShardId || isSignificant(before[i], after[i]))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsSignificantShardLoadChange(ShardLoad before, ShardLoad after) =>
        (before.Vectors == 0) != (after.Vectors == 0)
        || DiffersSignificantly(before.Vectors, after.Vectors, MinVectorChange)
        || DiffersSignificantly(before.MilliQueriesPerSecond, after.MilliQueriesPerSecond, MinMilliQpsChange);

    private static bool IsSignificantIndexChange(ReplicaIndex before, ReplicaIndex after)
    {
        if (after.Applied < before.Applied)
        {
            return true;
        }

        // The stored index is used to estimate how many entries a restarted worker missed, so it must not lag far.
        var hasAdvancedFar = after.Applied - before.Applied >= CopyEvidence.MaxMissedEntries / 2;

        // The stored index also tells whether the log may be compacted, so that a new replica would need a snapshot.
        var hasReachedCompaction = IsBeforeCompaction(before) && !IsBeforeCompaction(after);
        return hasAdvancedFar || hasReachedCompaction;
    }

    private static bool IsBeforeCompaction(ReplicaIndex index) => index.Applied < CopyEvidence.CompactionStartIndex;

    // A rate or size must change by at least a tenth, and by at least minChange.
    private static bool DiffersSignificantly(long before, long after, long minChange)
    {
        const int RelativeChangeDivisor = 10;

        var threshold = Math.Max(minChange, before / RelativeChangeDivisor);
        return Math.Abs(after - before) >= threshold;
    }
}
