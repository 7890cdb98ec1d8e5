using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Workers.Heartbeats;

/// <summary>The loads and indexes that a worker's steady heartbeats have changed.</summary>
/// <param name="WorkerId">The worker.</param>
public sealed record RenewedLoad(ulong WorkerId)
{
    // A rate or size counts as changed when it differs by at least a tenth, and by at least the minimum below.
    private const int RelativeChangeDivisor = 10;
    private const long MinVectorChange = 100;
    private const long MinMilliQueryChange = 1_000;
    private const long MinByteChange = 64L << 20;
    private const int MinMilliPercentChange = 1_000;
    private const int MinCpuMilliPercentChange = 10_000;

    /// <summary>The worker's load; null when unchanged.</summary>
    public WorkerLoad? Load { get; init; }

    /// <summary>
    /// The loads of the worker's replicas, as in <see cref="Worker.ShardLoads"/>; null when unchanged.
    /// </summary>
    public ImmutableArray<ShardLoad>? ShardLoads { get; init; }

    /// <summary>The indexes that its replicas have applied, as in <see cref="Worker.Indexes"/>; null when unchanged.</summary>
    public ImmutableArray<ReplicaIndex>? Indexes { get; init; }

    /// <summary>Finds the changes that have to be written.</summary>
    /// <param name="written">The worker as it is in the state.</param>
    /// <param name="heard">The worker after its last heartbeat.</param>
    /// <param name="includeMinorChanges">Whether to write every change, not just those that decisions could depend on.</param>
    /// <returns>Null when nothing has to be written.</returns>
    public static RenewedLoad? Find(Worker written, Worker heard, bool includeMinorChanges)
    {
        var load = written.Load != heard.Load && (includeMinorChanges || IsSignificant(written.Load, heard.Load));
        var shards = !written.ShardLoads.AsSpan().SequenceEqual(heard.ShardLoads.AsSpan())
            && (includeMinorChanges || IsSignificant(written.ShardLoads, heard.ShardLoads));
        var (before, now) = (written.Indexes ?? [], heard.Indexes ?? []);
        var indexes = !before.AsSpan().SequenceEqual(now.AsSpan()) && (includeMinorChanges || IsSignificant(before, now));
        return load || shards || indexes
            ? new RenewedLoad(heard.Id)
            {
                Load = load ? heard.Load : null,
                ShardLoads = shards ? heard.ShardLoads : null,
                Indexes = indexes ? now : null,
            }
            : null;
    }

    /// <summary>Estimates the size of this record in a log entry.</summary>
    public int EstimateBytes()
    {
        // The sizes of a worker load and of a 64-bit number, including their JSON property names.
        const int FixedBytes = 256;
        const int BytesPerNumber = 36;
        return FixedBytes + (BytesPerNumber * ((3 * (ShardLoads?.Length ?? 0)) + (2 * (Indexes?.Length ?? 0))));
    }

    /// <summary>Returns the worker with these loads applied. Skips shards that the worker no longer hosts.</summary>
    internal Worker ApplyTo(Worker worker) => worker with
    {
        Load = Load ?? worker.Load,
        ShardLoads = ShardLoads is { } loads ? loads.RemoveAll(load => !worker.Shards.Contains(load.ShardId)) : worker.ShardLoads,
        Indexes = Indexes is { } indexes ? indexes.RemoveAll(index => !worker.Shards.Contains(index.ShardId)) : worker.Indexes,
    };

    private static bool IsSignificant(WorkerLoad before, WorkerLoad now) =>
        DiffersSignificantly(before.VectorCount, now.VectorCount, MinVectorChange)
        || DiffersSignificantly(before.MilliQueriesPerSecond, now.MilliQueriesPerSecond, MinMilliQueryChange)
        || DiffersSignificantly(before.MemoryBytes, now.MemoryBytes, MinByteChange)
        || Math.Abs(before.CpuMilliPercent - now.CpuMilliPercent) >= MinCpuMilliPercentChange
        || Math.Abs(before.MemoryMilliPercent - now.MemoryMilliPercent) >= MinMilliPercentChange
        || Math.Abs(before.DiskMilliPercent - now.DiskMilliPercent) >= MinMilliPercentChange;

    private static bool IsSignificant(ImmutableArray<ShardLoad> before, ImmutableArray<ShardLoad> now)
    {
        if (before.Length != now.Length)
        {
            return true;
        }

        for (var i = 0; i < now.Length; i++)
        {
            if (before[i].ShardId != now[i].ShardId
                || DiffersSignificantly(before[i].Vectors, now[i].Vectors, MinVectorChange)
                || DiffersSignificantly(before[i].MilliQueriesPerSecond, now[i].MilliQueriesPerSecond, MinMilliQueryChange))
            {
                return true;
            }
        }

        return false;
    }

    // Indexes must be written often enough, because the last written index is used to estimate what a restarted worker
    // missed.
    private static bool IsSignificant(ImmutableArray<ReplicaIndex> before, ImmutableArray<ReplicaIndex> now)
    {
        if (before.Length != now.Length)
        {
            return true;
        }

        for (var i = 0; i < now.Length; i++)
        {
            if (before[i].ShardId != now[i].ShardId
                || now[i].Applied < before[i].Applied
                || now[i].Applied - before[i].Applied >= CopyProof.MaxMissedEntries / 2
                || before[i].Applied < CopyProof.CompactionStartIndex != now[i].Applied < CopyProof.CompactionStartIndex)
            {
                return true;
            }
        }

        return false;
    }

    private static bool DiffersSignificantly(long before, long now, long minChange) => Math.Abs(now - before) >= Math.Max(minChange, before / RelativeChangeDivisor);
}
