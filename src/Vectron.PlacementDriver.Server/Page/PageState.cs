using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A cluster state with the health of each shard. All connected browsers share one instance.</summary>
/// <remarks>
/// A worker's count of incomplete copies includes its unverified ones. Lost disks and replicas that are still joining
/// do not count.
/// </remarks>
internal sealed class PageState
{
    // Every message has all of them.
    private const int MaxSplits = 100;

    // Most shards have no problem (PageShardHealth.Full), so only the others are stored.
    private readonly Dictionary<ulong, PageShardHealth> unhealthyShards = [];
    private readonly Dictionary<ulong, int> incompleteCopiesByWorker = [];

    public PageState(EvaluatedState source)
    {
        Source = source;
        UnwritableShardCount = source.Report.CountUnwritableShards();
        foreach (var shard in Snapshot.Shards.Values)
        {
            var health = PageShardHealth.Of(Snapshot, shard);
            if (health != PageShardHealth.Full)
            {
                unhealthyShards[shard.Id] = health;
            }

            if (MayHaveIncompleteCopies(shard, health))
            {
                foreach (var id in ShardContents.FindIncompleteWorkerIds(Snapshot, shard))
                {
                    incompleteCopiesByWorker[id] = CountIncompleteCopies(id) + 1;
                }
            }
        }
    }

    /// <summary>The state and its health report.</summary>
    public EvaluatedState Source { get; }

    /// <summary>The state.</summary>
    public PlacementSnapshot Snapshot => Source.Snapshot;

    /// <summary>The splits and merges that are requested or running.</summary>
    public IReadOnlyList<PageSplit> Splits => field ??=
    [
        .. SplitProgress.DescribeAll(Snapshot).Take(MaxSplits)
            .Select(each => new PageSplit(each.Collection, each.Text)),
    ];

    /// <summary>The number of shards on which writes fail.</summary>
    public int UnwritableShardCount { get; }

    /// <summary>Returns the health of a shard.</summary>
    public PageShardHealth GetShardHealth(ulong shardId) => unhealthyShards.GetValueOrDefault(shardId, PageShardHealth.Full);

    /// <summary>
    /// Finds the shards whose health has changed since an earlier state. A change to a worker can affect a shard's
    /// health even if the shard itself is unchanged.
    /// </summary>
    public IEnumerable<Shard> FindShardsWithChangedHealth(PageState previous)
    {
        if (ReferenceEquals(previous, this))
        {
            return [];
        }

        var shardIds = unhealthyShards.Keys.Union(previous.unhealthyShards.Keys);
        var changedIds = shardIds.Where(id => GetShardHealth(id) != previous.GetShardHealth(id));

        // OfType skips the shards that no longer exist.
        return changedIds.Select(Snapshot.FindShard).OfType<Shard>();
    }

    /// <summary>Counts a worker's incomplete copies.</summary>
    public int CountIncompleteCopies(ulong workerId) => incompleteCopiesByWorker.GetValueOrDefault(workerId);

    /// <summary>Finds the workers whose number of incomplete copies has changed since an earlier state.</summary>
    public IEnumerable<Worker> FindWorkersWithChangedCopies(PageState previous)
    {
        var workerIds = incompleteCopiesByWorker.Keys.Union(previous.incompleteCopiesByWorker.Keys);
        var changedIds = workerIds.Where(id => CountIncompleteCopies(id) != previous.CountIncompleteCopies(id));

        // OfType skips the workers that no longer exist.
        return changedIds.Select(Snapshot.FindWorker).OfType<Worker>();
    }

    // A cheap check that saves the search for most shards.
    private static bool MayHaveIncompleteCopies(Shard shard, PageShardHealth health)
    {
        if (health != PageShardHealth.Full)
        {
            return true;
        }

        // A healthy shard has enough complete copies, but a surplus replica may still be incomplete.
        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            return true;
        }

        // A search-only worker has no replica, but its copy can be marked.
        return !shard.GetMarkedWorkerIds().IsEmpty;
    }
}
