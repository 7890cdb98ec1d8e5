using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// The leader load of each worker: the total weight of the shards that it will lead once all leader transfers are done.
/// A shard's weight grows with its query rate.
/// </summary>
internal sealed class LeaderLoads
{
    private const long BaseWeight = 1_000;

    private readonly SortedDictionary<ulong, long> loadByWorkerId = [];
    private readonly LoadMap shardLoads;

    // Keeps fluctuating query rates from moving leadership back and forth. Each pool has its own.
    private readonly SortedDictionary<ulong, long> marginByWorkerId = [];

    /// <summary>Sums the loads.</summary>
    public LeaderLoads(PlacementSnapshot snapshot, LoadMap shardLoads)
    {
        this.shardLoads = shardLoads;
        foreach (var shard in snapshot.Shards.Values)
        {
            var hasLeader = shard.LeaderId != 0;
            if (!shard.Retiring && hasLeader)
            {
                var hasPendingTransfer = shard.PreferredLeaderId != 0;
                var leaderId = hasPendingTransfer ? shard.PreferredLeaderId : shard.LeaderId;
                loadByWorkerId[leaderId] = GetLoad(leaderId) + GetWeight(shard);
            }
        }

        if (!shardLoads.HasAnyReports)
        {
            return;
        }

        foreach (var pool in loadByWorkerId.Keys.GroupBy(id => snapshot.FindWorker(id)?.Pool))
        {
            var margin = ComputeMargin([.. pool.Select(GetLoad)], snapshot.Settings.LoadTolerancePercent);
            foreach (var id in pool)
            {
                marginByWorkerId[id] = margin;
            }
        }
    }

    /// <summary>Returns a worker's leader load.</summary>
    public long GetLoad(ulong workerId) => loadByWorkerId.GetValueOrDefault(workerId);

    /// <summary>Returns the gap between two workers' loads above which a transfer of the shard is worthwhile.</summary>
    public long GetMinLoadGap(Shard shard) => GetWeight(shard) + marginByWorkerId.GetValueOrDefault(shard.LeaderId);

    /// <summary>Shifts a shard's weight from its current leader to its next leader.</summary>
    public void AddTransfer(Shard shard, ulong nextLeaderId)
    {
        var weight = GetWeight(shard);
        loadByWorkerId[shard.LeaderId] -= weight;
        loadByWorkerId[nextLeaderId] = GetLoad(nextLeaderId) + weight;
    }

    // An idle shard weighs 1,000, a shard with the mean query rate 2,000, and a shard with five times that rate 6,000.
    private long GetWeight(Shard shard)
    {
        var meanRate = shardLoads.MeanMilliQueriesPerSecond;
        if (meanRate == 0)
        {
            return BaseWeight;
        }

        var queryWeight = BaseWeight * shardLoads.GetMilliQueryRate(shard.Id) / meanRate;
        return BaseWeight + queryWeight;
    }

    // For example, a tolerance of 20 % gives a margin of 10 % of the mean leader load.
    private static long ComputeMargin(long[] loads, long tolerancePercent)
    {
        var meanLoad = loads.Sum() / loads.Length;
        var tolerance = meanLoad * tolerancePercent / 100;
        return tolerance / 2;
    }
}
