using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Placement;

/// <summary>The loads of all shards of one state, as reported by their workers. Immutable.</summary>
/// <remarks>
/// <para>A shard's size is the lower median of its replicas' reports, so one wrong or lagging replica has no effect. A
/// shard's query rate is the sum over its replicas, and is attributed to the leader, because gateways send requests to
/// the leader.</para> <para>Loads are attributed to shards, not to the reporting workers. So a plan can predict the
/// effect of a move, and late reports do not cause the plan to move the same load twice.</para>
/// </remarks>
public sealed class LoadMap
{
    /// <summary>The size of one vector component.</summary>
    private const int BytesPerComponent = 4;

    // A shard below ten queries per second is never hot, however idle the others are.
    private const long MinHotMilliQueriesPerSecond = 10_000;

    /// <summary>
    /// 16 TiB. Any larger report is wrong. The sum of half a million such values still fits into a long.
    /// </summary>
    internal const long MaxBytes = 1L << 44;

    private readonly Shard[] shards;
    private readonly long[] vectors;
    private readonly long[] queries;
    private readonly bool[] known;
    private readonly int hotPercent;
    private UInt128 totalQueries;

    private LoadMap(Shard[] shards, int hotPercent)
    {
        this.shards = shards;
        this.hotPercent = hotPercent;
        vectors = new long[shards.Length];
        queries = new long[shards.Length];
        known = new bool[shards.Length];
    }

    /// <summary>A map without any reports.</summary>
    public static LoadMap None { get; } = new([], 0);

    /// <summary>Whether the load of any shard is known.</summary>
    public bool IsKnown { get; private set; }

    /// <summary>The mean query rate of all shards, in thousandths of a query per second.</summary>
    public long MeanMilliQueriesPerSecond => shards.Length == 0 ? 0 : (long)(totalQueries / (uint)shards.Length);

    /// <summary>The active shards, in order of their ids.</summary>
    internal ReadOnlySpan<Shard> Shards => shards;

    /// <summary>Adds up the workers' reports. Scans every replica, unless there are no reports.</summary>
    public static LoadMap Of(PlacementSnapshot snapshot)
    {
        if (snapshot.Workers.Values.All(worker => worker.ShardLoads.IsEmpty))
        {
            return None;
        }

        var map = new LoadMap(
            [.. snapshot.Shards.Values.Where(shard => !shard.Retiring && !shard.IsForming)], snapshot.Settings.HotShardPercent);
        var workers = new WorkerIndex([.. snapshot.Workers.Values]);
        Span<long> vectorCounts = stackalloc long[MaxReplicas];
        for (var i = 0; i < map.shards.Length; i++)
        {
            map.Add(i, workers, vectorCounts);
        }

        return map;
    }

    /// <summary>Whether any replica has reported the size of a shard, even if it is empty.</summary>
    public bool HasReportFor(ulong shardId) => Find(shardId) is >= 0 and var position && known[position];

    /// <summary>Number of vectors in each replica of a shard; 0 when unknown.</summary>
    public long VectorsOf(ulong shardId) => Find(shardId) is >= 0 and var position ? vectors[position] : 0;

    /// <summary>Size of the vectors in each replica of a shard, without the index, in bytes; 0 when unknown.</summary>
    public long BytesOf(ulong shardId) => Find(shardId) is >= 0 and var position ? BytesAt(position) : 0;

    /// <summary>The query rate of a shard, in thousandths of a query per second; 0 when unknown.</summary>
    public long MilliQueriesOf(ulong shardId) => Find(shardId) is >= 0 and var position ? queries[position] : 0;

    /// <summary>Whether a shard answers many times more queries than the average.</summary>
    public bool IsHot(ulong shardId) => IsHot(MilliQueriesOf(shardId));

    /// <summary>How many shards are hot.</summary>
    public int CountHot() => queries.Count(IsHot);

    /// <summary>The size in bytes of the given number of vectors in a shard.</summary>
    internal static long BytesOf(Shard shard, long vectors) => (long)UInt128.Min((UInt128)vectors * (uint)shard.Dimension * BytesPerComponent, MaxBytes);

    internal long BytesAt(int position) => BytesOf(shards[position], vectors[position]);

    internal long MilliQueriesAt(int position) => queries[position];

    private const int MaxReplicas = 16;

    private bool IsHot(long milliQueries) => milliQueries >= MinHotMilliQueriesPerSecond
        && (UInt128)milliQueries * (uint)shards.Length * 100 >= totalQueries * (uint)hotPercent;

    private void Add(int position, WorkerIndex workers, Span<long> vectorCounts)
    {
        var shard = shards[position];
        var reports = 0;
        long queryRate = 0;
        foreach (var id in shard.Replicas)
        {
            if (workers.Find(id) is { ShardLoads.IsEmpty: false } worker
                && IOfShard.Find(worker.ShardLoads.AsSpan(), shard.Id) is { } load
                && reports < MaxReplicas)
            {
                vectorCounts[reports++] = load.Vectors;
                queryRate += load.MilliQueriesPerSecond;
            }
        }

        if (reports == 0)
        {
            return;
        }

        IsKnown = known[position] = true;
        vectorCounts[..reports].Sort();
        vectors[position] = vectorCounts[(reports - 1) / 2];
        queries[position] = Math.Min(queryRate, ShardLoad.MaxMilliQueriesPerSecond);
        totalQueries += (UInt128)queries[position];
    }

    private int Find(ulong shardId) => Math.Max(-1, shards.AsSpan().BinarySearch(new ShardById(shardId)));

    private readonly struct ShardById(ulong shardId) : IComparable<Shard>
    {
        public int CompareTo(Shard? other) => shardId.CompareTo(other!.Id);
    }
}
