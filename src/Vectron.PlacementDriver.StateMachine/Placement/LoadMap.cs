using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>The load of every shard in a cluster state, as reported by the workers. Immutable.</summary>
/// <remarks>
/// <para>A shard's size is the median of the sizes that its replicas report, so one wrong or lagging replica has no
/// effect. If there are two middle values, the lower one is used. A shard's query rate is the sum over its replicas.
/// Planners assume that the shard's leader answers all these queries, because gateways send requests to it.</para>
/// <para>The map stores loads per shard, not per worker. So a plan can predict the effect of a move, and late reports
/// do not cause the plan to move the same load twice.</para>
/// </remarks>
public sealed class LoadMap
{
    /// <summary>The size of one vector component.</summary>
    private const int BytesPerComponent = 4;

    // A shard below ten queries per second is never hot, even if all other shards are idle.
    private const long MinHotMilliQueriesPerSecond = 10_000;

    /// <summary>
    /// The largest plausible replica size, 16 TiB. The sum of half a million such values still fits into a long.
    /// </summary>
    internal const long MaxBytes = 1L << 44;

    // The size of the stack buffer for one shard's reports. It is well above the highest replication factor.
    private const int MaxReportsPerShard = 16;

    // The shards are sorted by id. The other arrays hold each shard's values at the same position.
    private readonly Shard[] shards;
    private readonly long[] vectors;
    private readonly long[] milliQueryRates;
    private readonly bool[] hasReport;
    private readonly int hotShardPercent;
    private UInt128 totalMilliQueryRate;

    private LoadMap(Shard[] shards, int hotShardPercent)
    {
        this.shards = shards;
        this.hotShardPercent = hotShardPercent;
        vectors = new long[shards.Length];
        milliQueryRates = new long[shards.Length];
        hasReport = new bool[shards.Length];
    }

    /// <summary>A map without any reports.</summary>
    public static LoadMap None { get; } = new([], hotShardPercent: 0);

    /// <summary>Whether the load of any shard is known.</summary>
    public bool HasAnyReports { get; private set; }

    /// <summary>The mean query rate of all shards, in thousandths of a query per second.</summary>
    public long MeanMilliQueriesPerSecond => shards.Length == 0 ? 0 : (long)(totalMilliQueryRate / (uint)shards.Length);

    /// <summary>The shards that are neither retiring nor forming, in order of their ids.</summary>
    internal ReadOnlySpan<Shard> Shards => shards;

    /// <summary>Adds up the workers' reports. Scans every replica, unless there are no reports.</summary>
    public static LoadMap Of(PlacementSnapshot snapshot)
    {
        if (snapshot.Workers.Values.All(worker => worker.ShardLoads.IsEmpty))
        {
            return None;
        }

        var activeShards = snapshot.Shards.Values.Where(shard => !shard.Retiring && !shard.IsForming);
        var map = new LoadMap([.. activeShards], snapshot.Settings.HotShardPercent);
        var workers = new WorkerIndex([.. snapshot.Workers.Values]);
        Span<long> vectorCountBuffer = stackalloc long[MaxReportsPerShard];
        for (var position = 0; position < map.shards.Length; position++)
        {
            map.AddReports(position, workers, vectorCountBuffer);
        }

        return map;
    }

    /// <summary>Whether any replica has reported the size of a shard, even a size of 0.</summary>
    public bool HasReportFor(ulong shardId) => TryGetPosition(shardId, out var position) && hasReport[position];

    /// <summary>Number of vectors in each replica of a shard; 0 when unknown.</summary>
    public long GetVectorCount(ulong shardId) => TryGetPosition(shardId, out var position) ? vectors[position] : 0;

    /// <summary>
    /// The size in bytes of the vectors in each replica of a shard; 0 when unknown. The search index is not included.
    /// </summary>
    public long GetBytes(ulong shardId) => TryGetPosition(shardId, out var position) ? GetBytesAt(position) : 0;

    /// <summary>The query rate of a shard, in thousandths of a query per second; 0 when unknown.</summary>
    public long GetMilliQueryRate(ulong shardId) =>
        TryGetPosition(shardId, out var position) ? milliQueryRates[position] : 0;

    /// <summary>Whether a shard's query rate is many times the mean.</summary>
    public bool IsHot(ulong shardId) => IsHotRate(GetMilliQueryRate(shardId));

    /// <summary>How many shards are hot.</summary>
    public int CountHotShards() => milliQueryRates.Count(IsHotRate);

    /// <summary>The size in bytes of the given number of vectors in a shard.</summary>
    internal static long GetBytes(Shard shard, long vectors)
    {
        var bytes = (UInt128)vectors * (uint)shard.Dimension * BytesPerComponent;
        return (long)UInt128.Min(bytes, MaxBytes);
    }

    /// <summary>Sorts the values, and returns the middle one, or the lower of the two middle ones.</summary>
    internal static long SortAndGetMedian(Span<long> values)
    {
        values.Sort();
        return values[(values.Length - 1) / 2];
    }

    internal long GetBytesAt(int position) => GetBytes(shards[position], vectors[position]);

    internal long GetMilliQueryRateAt(int position) => milliQueryRates[position];

    private bool IsHotRate(long milliQueryRate)
    {
        if (milliQueryRate < MinHotMilliQueriesPerSecond)
        {
            return false;
        }

        // A hot shard has at least hotShardPercent percent of the mean rate. Comparing totals avoids rounding the mean.
        var totalIfAllHadThisRate = (UInt128)milliQueryRate * (uint)shards.Length;
        return totalIfAllHadThisRate * 100 >= totalMilliQueryRate * (uint)hotShardPercent;
    }

    private void AddReports(int position, WorkerIndex workers, Span<long> vectorCountBuffer)
    {
        var shard = shards[position];
        var reportCount = 0;
        long queryRate = 0;
        foreach (var id in shard.Replicas)
        {
            if (workers.Find(id) is not { ShardLoads.IsEmpty: false } worker)
            {
                continue;
            }

            if (IShardKeyed.Find(worker.ShardLoads.AsSpan(), shard.Id) is not { } load)
            {
                continue;
            }

            if (reportCount < MaxReportsPerShard)
            {
                vectorCountBuffer[reportCount] = load.Vectors;
                reportCount++;
                queryRate += load.MilliQueriesPerSecond;
            }
        }

        if (reportCount == 0)
        {
            return;
        }

        HasAnyReports = true;
        hasReport[position] = true;
        vectors[position] = SortAndGetMedian(vectorCountBuffer[..reportCount]);
        milliQueryRates[position] = Math.Min(queryRate, ShardLoad.MaxMilliQueriesPerSecond);
        totalMilliQueryRate += (UInt128)milliQueryRates[position];
    }

    private bool TryGetPosition(ulong shardId, out int position)
    {
        position = shards.AsSpan().BinarySearch(new ShardById(shardId));
        return position >= 0;
    }

    private readonly struct ShardById(ulong shardId) : IComparable<Shard>
    {
        public int CompareTo(Shard? other) => shardId.CompareTo(other!.Id);
    }
}
